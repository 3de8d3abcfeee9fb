// Echo: the smallest node. A handler's result is its reply.
let echoes = 0;
let last = "";

node.on("echo", ({ echo }) => {
  echoes += 1;
  last = echo.split(" ").at(-1);
  return { echo };
});

// The stage shows the first two fields.
node.show(() => ({ echoes, last }));
