// A lab in React 19, with types. Props become attributes, and unmounting frees the lab.
import "@netsplit/embed";
import "@netsplit/embed/react";
import type { Lab } from "@netsplit/embed";
import { StrictMode, useEffect, useRef, useState } from "react";
import { createRoot } from "react-dom/client";

function Election({ seed }: { seed: number }) {
  const lab = useRef<Lab>(null!);
  const [leader, setLeader] = useState("");

  useEffect(() => {
    setLeader("");
    return lab.current.on("note", ({ node, note }) => note === "became-leader" && setLeader(node));
  }, [seed]);

  const crash = async () => {
    await lab.current.apply({ do: "crash", node: "n3" });
    await lab.current.setSpeed(0.2);
    await lab.current.play();
  };

  return (
    <>
      <p>
        <button onClick={crash}>Crash n3</button> <output>{leader && `${leader} is the leader.`}</output>
      </p>
      <netsplit-lab ref={lab} app-url="http://127.0.0.1:8080/" lab="raft-election" seed={seed} label="Raft elects a leader" paused />
    </>
  );
}

function Article() {
  const [seed, setSeed] = useState(1);
  const [shown, setShown] = useState(true);
  return (
    <>
      <label>
        <input type="checkbox" id="dark" /> Dark theme
      </label>
      <h1>How Raft elects a leader</h1>
      <button onClick={() => setSeed(seed + 1)}>Next seed</button>{" "}
      <button onClick={() => setShown(!shown)}>{shown ? "Hide the lab" : "Show the lab"}</button>
      {shown && <Election seed={seed} />}
    </>
  );
}

createRoot(document.querySelector("main")!).render(
  <StrictMode>
    <Article />
  </StrictMode>,
);
