// The API that scripts see, declared in `packages/netsplit/node.d.ts`. This file evaluates to the function that the module calls.
//
// The host sends one line per event, and gets one line per effect; `effects.rs` has both formats. A script can change the
// built-in objects that this code uses, so the host trusts none of it.
(() => {
  const { parse, stringify } = JSON;
  /** The most effects of one event. The host enforces it too, but cannot name the line. */
  const EFFECTS_MAX = 1000;

  /** @type {string[]} */
  let effects = [];
  /** @type {Map<string, (body: any, src: string) => unknown>} */
  const handlers = new Map();
  /** @type {Map<number, { run: Function, args: unknown[], intervalUs: number }>} */
  const timers = new Map();
  /** The callbacks of open RPCs, by message id. @type {Map<number, (reply: any) => void>} */
  const calls = new Map();
  /** Rejected promises that nothing handles yet. @type {Map<unknown, unknown>} */
  const rejections = new Map();
  /** The first error, as an effect. */
  let failure = "";
  let [timerId, msgId, seed] = [0, 0, 0];
  /** @type {{ saved?: unknown, entries: unknown[] }} */
  let stored = { entries: [] };
  /** @type {() => unknown} */
  let view = () => null;

  // A node's clock can be behind the start of the run. The module's clock is unsigned, so `glue.wat` runs it a day ahead.
  // This set-up calls no function, because the count of calls decides where the interpreter stops a runaway script.
  const ModuleDate = Date;
  const now = () => ModuleDate.now() - 86_400_000;
  /** @type {any} */
  const NodeDate = function Date(/** @type {unknown[]} */ ...args) {
    return new.target ? Reflect.construct(ModuleDate, args.length > 0 ? args : [now()], new.target) : String(new ModuleDate(now()));
  };
  NodeDate.prototype = ModuleDate.prototype;
  NodeDate.parse = ModuleDate.parse;
  NodeDate.UTC = ModuleDate.UTC;
  NodeDate.now = now;
  globalThis.Date = ModuleDate.prototype.constructor = NodeDate;

  class RpcError extends Error {
    /** @param {number} code @param {string} [text] */
    constructor(code, text = "") {
      super(text);
      this.code = code;
    }
  }
  RpcError.prototype.name = "RpcError";

  /** @param {any} error */
  function fail(error) {
    failure ||= `X${stringify([error instanceof Error ? String(error) : `Uncaught ${describe(error)}`, String(error?.stack ?? "")])}`;
  }

  /** Renders a value for people. Sets and maps become lists and objects. @param {unknown} value */
  function describe(value) {
    if (typeof value === "string" || value instanceof Error) return String(value);
    return toJson(value) ?? String(value);
  }

  /** @param {unknown} value */
  const toJson = (value) =>
    stringify(value, (_, item) => {
      if (item instanceof Set) return [...item];
      if (item instanceof Map) return Object.fromEntries(item);
      return typeof item === "bigint" ? String(item) : item;
    });

  /** @param {string} effect */
  function emit(effect) {
    if (effects.push(effect) <= EFFECTS_MAX) return;
    const error = new RangeError(`more than ${EFFECTS_MAX} messages, timers, writes and log lines in one event`);
    // Catching the error does not undo it.
    fail(error);
    throw error;
  }

  /** @param {string} dest @param {any} body */
  function send(dest, body) {
    if (!node.addresses.includes(dest)) throw new TypeError(`cannot send to ${toJson(dest)}; there are ${node.addresses.join(", ")}`);
    if (typeof body?.type !== "string") throw new TypeError('a message needs a "type", as in { type: "gossip" }');
    emit(`S${dest}\t${body.type.slice(0, 40).replace(/\s/g, " ")}\t${stringify(body)}`);
  }

  /** @param {Function} run @param {number} ms @param {unknown[]} args @param {boolean} repeats */
  function startTimer(run, ms, args, repeats) {
    if (typeof run !== "function") throw new TypeError("a timer needs a function to call");
    const us = Math.min(Math.max(1000, Math.round(ms * 1000) || 0), 2 ** 40);
    timers.set(++timerId, { run, args, intervalUs: repeats ? us : 0 });
    emit(`T${timerId}\t${us}`);
    return timerId;
  }

  /** @param {number} id */
  function cancelTimer(id) {
    if (timers.delete(id)) emit(`C${id}`);
  }

  /** @param {number} id */
  function fireTimer(id) {
    const timer = timers.get(id);
    if (timer?.intervalUs) emit(`T${id}\t${timer.intervalUs}`);
    else timers.delete(id);
    timer?.run(...timer.args);
  }

  /** @param {string} dest @param {any} body @param {number} timeoutMs */
  function rpc(dest, body, timeoutMs = 200) {
    const id = ++msgId;
    send(dest, { ...body, msg_id: id });
    // Made now, so that it has the line of the call.
    const error = new RpcError(0);
    return new Promise((resolve, reject) => {
      /** @param {any} reply */
      const finish = (reply) => {
        calls.delete(id);
        cancelTimer(timer);
        if (reply.type !== "error") return resolve(reply);
        reject(Object.assign(error, { code: reply.code, message: reply.text || `${dest} answered ${body.type} with error ${reply.code}` }));
      };
      const onTimeout = () => finish({ type: "error", code: 0, text: `${dest} did not answer ${body.type} within ${timeoutMs} ms` });
      const timer = startTimer(onTimeout, timeoutMs, [], false);
      calls.set(id, finish);
    });
  }

  /** @param {string} src @param {any} body */
  function receive(src, body) {
    if (body.in_reply_to !== undefined) return calls.get(body.in_reply_to)?.(body);
    const handler = handlers.get(body.type);
    if (!handler) return fail(new TypeError(`${src} sent "${body.type}", which has no handler; add node.on("${body.type}", …)`));
    /** @param {any} reply */
    const answer = (reply) => body.msg_id !== undefined && send(src, { ...reply, in_reply_to: body.msg_id });
    /** @param {any} fields */
    const onResult = (fields) => answer({ type: `${body.type}_ok`, ...(typeof fields === "object" && fields) });
    /** @param {unknown} error */
    const onError = (error) =>
      error instanceof RpcError && body.msg_id !== undefined ? answer({ type: "error", code: error.code, text: error.message }) : fail(error);
    try {
      const result = handler(body, src);
      if (result instanceof Promise) result.then(onResult, onError);
      else onResult(result);
    } catch (error) {
      onError(error);
    }
  }

  const node = {
    /** @type {string[]} */
    addresses: [],
    /** @param {string} type @param {(body: any, src: string) => unknown} handler */
    on: (type, handler) => void handlers.set(type, handler),
    send,
    rpc,
    /** @param {() => unknown} fields */
    show: (fields) => void (view = fields),
    /** @param {string} role @param {number} term */
    setRole: (role, term = 0) => emit(`R${role === "leader" || role === "candidate" ? role : ""}\t${term >>> 0}`),
    /** @param {unknown} text */
    note: (text) => emit(`N${stringify(describe(text))}`),
  };

  /** @param {unknown[]} values */
  const log = (...values) => emit(`L${stringify(values.map(describe).join(" "))}`);

  // SplitMix32.
  Math.random = () => {
    let bits = (seed = (seed + 0x9e3779b9) | 0);
    bits = Math.imul(bits ^ (bits >>> 16), 0x21f0aaad);
    bits = Math.imul(bits ^ (bits >>> 15), 0x735a2d97);
    return ((bits ^ (bits >>> 15)) >>> 0) / 2 ** 32;
  };

  Object.assign(globalThis, {
    node,
    RpcError,
    console: { log, info: log, warn: log, error: log, debug: log },
    disk: {
      load: () => stored.saved,
      entries: () => stored.entries,
      /** @param {unknown} value */
      save: (value) => emit(`W${stringify(value) ?? "null"}`),
      /** @param {unknown} value */
      append: (value) => emit(`A${stringify(value) ?? "null"}`),
    },
    /** @param {unknown} condition @param {unknown} [message] */
    assert(condition, message = "assertion failed") {
      if (!condition) fail(Object.assign(new Error(describe(message)), { name: "AssertionError" }));
    },
    /** @param {Function} run @param {number} ms @param {unknown[]} args */
    setTimeout: (run, ms, ...args) => startTimer(run, ms, args, false),
    /** @param {Function} run @param {number} ms @param {unknown[]} args */
    setInterval: (run, ms, ...args) => startTimer(run, ms, args, true),
    clearTimeout: cancelTimer,
    clearInterval: cancelTimer,
    /** @param {number} ms */
    sleep: (ms) => new Promise((resolve) => startTimer(resolve, ms, [], false)),
  });

  /** @param {string} line */
  function onEvent(line) {
    const kind = line[0];
    if (kind === "M") {
      const tab = line.indexOf("\t");
      receive(line.slice(1, tab), parse(line.slice(tab + 1)));
    } else if (kind === "T") {
      fireTimer(Number(line.slice(1)));
    } else if (kind === "V") {
      emit(`V${toJson(view()) ?? "null"}`);
    } else {
      const boot = parse(line.slice(1));
      ({ seed, msgId, stored } = boot);
      Object.assign(node, boot.node);
    }
  }

  function takeEffects() {
    if (rejections.size > 0) fail(rejections.values().next().value);
    const lines = failure ? [...effects.filter((effect) => effect[0] === "L"), failure] : effects;
    effects = [];
    return lines.join("\n");
  }

  /** The module's calls, by their number in `glue.wat`. @type {((first: any, second: any) => unknown)[]} */
  const CALLS = [
    onEvent,
    fail,
    (promise, reason) => rejections.set(promise, reason),
    (promise) => rejections.delete(promise),
    takeEffects,
    // After a trap. The interrupted frames are still there, so the new error's stack has them.
    () => fail(new Error("interrupted")),
  ];
  return (/** @type {number} */ kind, /** @type {unknown} */ first, /** @type {unknown} */ second) => CALLS[kind](first, second);
})();
