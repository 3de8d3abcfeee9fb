// Runs a command that serves the page, for the duration of a callback.
import { spawn } from "node:child_process";
import { createInterface } from "node:readline";

/** Starts the program, and returns the result of `use` for the first address that it prints. */
export async function withServer(program, args, use) {
  const server = spawn(program, args, { stdio: ["ignore", "pipe", "pipe"] });
  let stderr = "";
  server.stderr.on("data", (text) => (stderr += text));
  try {
    for await (const line of createInterface(server.stdout)) {
      const address = /http:\/\/\S+/.exec(line);
      if (address) return await use(new URL(address[0]));
    }
    throw new Error(`${args.join(" ")} printed no address: ${stderr}`);
  } finally {
    server.kill();
  }
}
