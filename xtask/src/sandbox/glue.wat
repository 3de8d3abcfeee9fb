;; The interface between QuickJS and the crate `sandbox`, and replacements for everything that QuickJS imports.
;; `build.mjs` appends this to the module. `$JS_Eval` and the like are the module's exports, by name.

;; The state that has to travel through time is in memory, in the 128 bytes above the C stack.
;; `crates/sandbox/src/machine.rs` knows the first six fields.
(global $OUTPUT i32 (i32.const 1048448))
(global $OUTPUT_LENGTH i32 (i32.const 1048452))
(global $FUEL_USED i32 (i32.const 1048456))
(global $HEAP_END i32 (i32.const 1048460))
(global $STOP i32 (i32.const 1048464))
(global $HEAP_END_MAX i32 (i32.const 1048468))
(global $INPUT i32 (i32.const 1048472))
(global $DISPATCH i32 (i32.const 1048480))
(global $SCRIPT i32 (i32.const 1048488))
(global $SCRATCH i32 (i32.const 1048520))
(global $FILE_NAME i32 (i32.const 1048528))

;; The fuel beyond the budget in which the interpreter can stop by itself, and so name a line.
(global $GRACE i32 (i32.const 1000000))
;; The deepest nesting of calls. It is well within the stack of every host.
(global $DEPTH_MAX i32 (i32.const 1000))
(global $UNDEFINED i64 (i64.const 0x300000000))

(global $fuel (mut i32) (i32.const 0))
(global $depth (mut i32) (i32.const 0))
(global $now_us (mut f64) (f64.const 0))

;; Records a reason for the host, and traps: 1 is fuel, 2 memory, 3 depth.
(func $stop (param $reason i32)
  (i32.store (global.get $STOP) (local.get $reason))
  (unreachable))

(func $charge_bytes (param $length i32)
  (global.set $fuel (i32.sub (global.get $fuel) (i32.shr_u (local.get $length) (i32.const 4))))
  (if (i32.lt_s (global.get $fuel) (i32.const 0)) (then (call $stop (i32.const 1)))))

(func $metered_copy (param $to i32) (param $from i32) (param $length i32)
  (call $charge_bytes (local.get $length))
  (memory.copy (local.get $to) (local.get $from) (local.get $length)))

(func $metered_fill (param $to i32) (param $byte i32) (param $length i32)
  (call $charge_bytes (local.get $length))
  (memory.fill (local.get $to) (local.get $byte) (local.get $length)))

;; Memory cannot shrink when a snapshot is restored, so malloc sees the recorded end of the heap instead of the real size.
(func $heap_size (result i32)
  (i32.shr_u (i32.load (global.get $HEAP_END)) (i32.const 16)))

(func $heap_grow (param $pages i32) (result i32)
  (local $before i32)
  (local $end i32)
  (local.set $before (call $heap_size))
  (if (i32.gt_u (i32.add (local.get $before) (local.get $pages)) (i32.shr_u (i32.load (global.get $HEAP_END_MAX)) (i32.const 16)))
    (then (call $stop (i32.const 2))))
  (local.set $end (i32.shl (i32.add (local.get $before) (local.get $pages)) (i32.const 16)))
  (call $reserve (local.get $end))
  (memory.fill (i32.load (global.get $HEAP_END)) (i32.const 0) (i32.shl (local.get $pages) (i32.const 16)))
  (i32.store (global.get $HEAP_END) (local.get $end))
  (local.get $before))

(func $reserve (param $end i32)
  (local $missing i32)
  (local.set $missing (i32.sub (i32.shr_u (local.get $end) (i32.const 16)) (memory.size)))
  (if (i32.gt_s (local.get $missing) (i32.const 0))
    (then (if (i32.lt_s (memory.grow (local.get $missing)) (i32.const 0)) (then (call $stop (i32.const 2)))))))

;; The imports that do something. All others return zero.
(func $host_interrupt (result i32)
  (if (i32.ge_s (global.get $fuel) (global.get $GRACE)) (then (return (i32.const 0))))
  (i32.store (global.get $STOP) (i32.const 1))
  (i32.const 1))

(func $host_promise_rejection (param $promise i32) (param $reason i32) (param $is_handled i32)
  (call $notify (select (i32.const 3) (i32.const 2) (local.get $is_handled)) (i64.load (local.get $promise)) (i64.load (local.get $reason)))
  (call $qjs_free_value (local.get $promise))
  (call $qjs_free_value (local.get $reason)))

;; WASI's time is unsigned, so it runs a day ahead of the node's clock. `prelude.js` subtracts that again.
(func $clock_time_get (param $clock i32) (param $precision i64) (param $result i32) (result i32)
  (i64.store (local.get $result)
    (i64.mul (i64.add (i64.trunc_f64_s (global.get $now_us)) (i64.const 86400000000)) (i64.const 1000)))
  (i32.const 0))

;; Calls the function that `prelude.js` evaluates to. That file lists the kinds.
(func $dispatch (param $kind i32) (param $first i64) (param $second i64) (result i64)
  (local $arguments i32)
  ;; Calls nest, so their arguments are on the C stack.
  (global.set $__stack_pointer (local.tee $arguments (i32.sub (global.get $__stack_pointer) (i32.const 32))))
  (i64.store (local.get $arguments) (i64.extend_i32_u (local.get $kind)))
  (i64.store offset=8 (local.get $arguments) (local.get $first))
  (i64.store offset=16 (local.get $arguments) (local.get $second))
  (local.set $first (call $JS_Call (call $qjs_get_context_ptr) (i64.load (global.get $DISPATCH)) (global.get $UNDEFINED) (i32.const 3) (local.get $arguments)))
  (global.set $__stack_pointer (i32.add (local.get $arguments) (i32.const 32)))
  (local.get $first))

(func $notify (param $kind i32) (param $first i64) (param $second i64)
  (call $release (call $dispatch (local.get $kind) (local.get $first) (local.get $second))))

(func $release (param $value i64)
  (call $JS_FreeValue (call $qjs_get_context_ptr) (local.get $value)))

(func $is_exception (param $value i64) (result i32)
  (i64.eq (i64.shr_u (local.get $value) (i64.const 32)) (i64.const 6)))

(func $report_exception
  (local $error i64)
  (local.set $error (call $JS_GetException (call $qjs_get_context_ptr)))
  (call $notify (i32.const 1) (local.get $error) (global.get $UNDEFINED))
  (call $release (local.get $error)))

;; Frees a result, or reports the exception that it stands for.
(func $consume (param $result i64)
  (if (call $is_exception (local.get $result)) (then (call $report_exception)) (else (call $release (local.get $result)))))

;; Evaluates the input. The file's name is up to eight letters, as a little-endian number.
(func $evaluate (param $length i32) (param $file_name i64) (param $flags i32) (result i64)
  (i64.store (global.get $FILE_NAME) (local.get $file_name))
  (call $JS_Eval (call $qjs_get_context_ptr) (i32.load (global.get $INPUT)) (local.get $length) (global.get $FILE_NAME) (local.get $flags)))

(func $deliver (param $length i32)
  (local $text i64)
  (local.set $text (call $JS_NewStringLen (call $qjs_get_context_ptr) (i32.load (global.get $INPUT)) (local.get $length)))
  (call $consume (call $dispatch (i32.const 0) (local.get $text) (global.get $UNDEFINED)))
  (call $release (local.get $text)))

(func $run_jobs
  (local $status i32)
  (loop $next
    (if (i32.load (global.get $STOP)) (then (return)))
    (local.set $status (call $JS_ExecutePendingJob (call $qjs_get_runtime_ptr) (global.get $SCRATCH)))
    (if (i32.lt_s (local.get $status) (i32.const 0)) (then (call $report_exception)))
    (br_if $next (local.get $status))))

;; Asks the prelude for the effects of this call, and leaves them for the host.
(func $collect_output
  (local $text i64)
  (if (i32.load (global.get $OUTPUT))
    (then (call $JS_FreeCString (call $qjs_get_context_ptr) (i32.load (global.get $OUTPUT)))))
  (i32.store (global.get $OUTPUT) (i32.const 0))
  (local.set $text (call $dispatch (i32.const 4) (global.get $UNDEFINED) (global.get $UNDEFINED)))
  (i32.store (global.get $OUTPUT) (call $JS_ToCStringLen2 (call $qjs_get_context_ptr) (global.get $OUTPUT_LENGTH) (local.get $text) (i32.const 0)))
  (call $release (local.get $text)))

;; The only exported function. Its operations are those of `Operation` in `crates/sandbox/src/machine.rs`.
(func $entry (export "entry1") (param $operation i32) (param $length i32) (param $budget i32) (param $now_us f64) (result i32)
  ;; A trap leaves both globals anywhere. A trace also needs the frames that it left on the C stack.
  (global.set $depth (global.get $DEPTH_MAX))
  (if (i32.ne (local.get $operation) (i32.const 7)) (then (global.set $__stack_pointer (global.get $OUTPUT))))
  (global.set $fuel (i32.add (local.get $budget) (global.get $GRACE)))
  (global.set $now_us (local.get $now_us))
  (i32.store (global.get $STOP) (i32.const 0))
  (block $finish
    (block $trace
      (block $event
        (block $boot
          (block $compile
            (block $prelude
              (block $start
                (block $input
                  (block $reserve
                    (br_table $reserve $input $start $prelude $compile $boot $event $trace (local.get $operation)))
                  (call $reserve (local.get $length))
                  (return (i32.const 0)))
                (i32.store (global.get $INPUT) (call $realloc (i32.load (global.get $INPUT)) (i32.add (local.get $length) (i32.const 1))))
                (i32.store8 (i32.add (i32.load (global.get $INPUT)) (local.get $length)) (i32.const 0))
                (return (i32.load (global.get $INPUT))))
              (i32.store (global.get $HEAP_END) (i32.shl (memory.size) (i32.const 16)))
              (i32.store (global.get $HEAP_END_MAX) (local.get $length))
              (call $_initialize)
              (drop (call $qjs_init))
              (call $qjs_set_interrupt_handler (i32.const 1))
              (call $qjs_set_promise_rejection_handler (i32.const 1))
              (return (i32.const 0)))
            ;; "prelude", strict.
            (i64.store (global.get $DISPATCH) (call $evaluate (local.get $length) (i64.const 0x6564756c657270) (i32.const 8)))
            (br $finish))
          ;; "node.js", strict and without running it.
          (i64.store (global.get $SCRIPT) (call $evaluate (local.get $length) (i64.const 0x736a2e65646f6e) (i32.const 40)))
          (if (call $is_exception (i64.load (global.get $SCRIPT))) (then (call $report_exception)))
          (br $finish))
        (call $deliver (local.get $length))
        (call $consume (call $JS_EvalFunction (call $qjs_get_context_ptr) (i64.load (global.get $SCRIPT))))
        (call $run_jobs)
        (br $finish))
      (call $deliver (local.get $length))
      (call $run_jobs)
      (br $finish))
    (call $notify (i32.const 5) (global.get $UNDEFINED) (global.get $UNDEFINED)))
  (call $collect_output)
  (i32.store (global.get $FUEL_USED) (i32.sub (i32.add (local.get $budget) (global.get $GRACE)) (global.get $fuel)))
  (i32.const 0))
