// The style sheet of the player, the placeholder and their notices. Sizes follow the post's font, within limits.
import { makeSheet } from "./dom.js";

export const PLAYER_SHEET = makeSheet(`
:host { display: block }
* { box-sizing: border-box }
p { margin: 0 }
.probe { position: absolute; color: color-mix(in oklab, currentcolor, currentcolor); transition: color 1ms }
:focus-visible { outline: 2px solid var(--accent); outline-offset: -2px; border-radius: 6px }

.player {
  --accent: #3b4cca; --alert: #b3261e; --small: clamp(13px, .85em, 18px);
  display: flex; flex-direction: column; height: 100%; white-space: normal; text-indent: 0;
}
.player.dark { --accent: #a3adff; --alert: #ff9d94 }

.room { position: relative; display: grid; place-items: center; min-height: 0 }
.picture { position: relative; width: min(100%, var(--width-max)); aspect-ratio: var(--ratio); border-radius: 10px; background: var(--color-ground); cursor: pointer; touch-action: pan-y pinch-zoom }
.picture.transparent { background: none }
/* With a given height, the picture takes what the captions and controls leave. */
.fitted .room { flex: 1; container-type: size }
.fitted .picture { width: min(100%, var(--width-max), 100cqh * var(--ratio)) }
.drawing { position: absolute; inset: 0; color: var(--color-ground) }
svg {
  position: absolute; inset: 0; width: 100%; height: 100%; contain: strict; pointer-events: none; user-select: none; -webkit-user-select: none;
  font: 16px Inter, Helvetica, Arial, sans-serif; text-rendering: geometricPrecision; direction: ltr;
  letter-spacing: normal; word-spacing: normal; text-transform: none; text-shadow: none; forced-color-adjust: none;
}
/* The smallest text has 12 px, so a panel may shrink to 11/12 of its width before the next one wraps. */
.panels { display: none; grid-template-columns: repeat(auto-fit, minmax(min(100%, var(--panel-width) * 11 / 12), 1fr)); justify-items: center; width: 100%; border-radius: 10px; background: var(--color-ground); print-color-adjust: exact }
.panels.transparent { background: none }
.panels > div { position: relative; width: min(100%, var(--panel-width) * 1.25); aspect-ratio: var(--panel-ratio); break-inside: avoid }
svg .stage, .fill-none { fill: none }
svg .halo { paint-order: stroke; stroke: var(--color-ground); stroke-width: 4px }
svg .area { fill-opacity: .15 }

.captions { position: relative; display: grid; flex: none; min-height: 2.7em; margin-top: 4px; line-height: 1.35; text-align: center; overflow-wrap: anywhere }
.on-slide .captions { min-height: 1.35em; font-size: min(1em, 26px) }
.captions p { grid-area: 1 / 1; align-self: center; text-wrap: balance }
.captions span { display: block }
.detail { font-size: var(--small) }
.alert { font-size: var(--small); font-weight: 600; color: var(--alert) }
.captions .live-caption { position: absolute; inset: 0; display: grid; align-content: safe center; height: 100%; overflow-y: auto }
/* Makes room for a live caption. One that needs more than this limit scrolls. */
.captions::before { content: ""; grid-area: 1 / 1; height: min(var(--live-height, 0px), 8 * var(--small)) }
.live-caption.long { font-size: var(--small); line-height: 1.2 }
.announcer { position: absolute; width: 1px; height: 1px; overflow: hidden; clip-path: inset(50%) }

.controls { display: flex; flex: none; align-items: center; gap: 8px; height: 36px; direction: ltr }
button { height: 36px; padding: 0 4px; border: 0; background: none; color: inherit; font: inherit; cursor: pointer }
.text-button { flex: none; color: var(--accent); font-size: var(--small); font-weight: 600; white-space: nowrap }
.text-button:hover { text-decoration: underline }
/* It has room for its longest label, so the scrubber keeps its length. */
.mode { display: grid; align-items: center; justify-items: end }
.mode::after { content: "Back to the story"; height: 0; visibility: hidden }
.mode > span, .mode::after { grid-area: 1 / 1 }
.play { display: grid; flex: none; place-items: center; width: 32px; opacity: .75 }
.play::before { content: ""; width: 12px; height: 14px; background: currentcolor; clip-path: polygon(8% 0, 100% 50%, 8% 100%) }
.play.playing::before { clip-path: path("M1 0h3.5v14H1zM7.5 0H11v14H7.5z") }
.scrubber { display: grid; flex: 1; align-items: center; height: 36px; padding: 0 8px; cursor: pointer; touch-action: pan-y; user-select: none; -webkit-user-select: none }
.track { position: relative; height: 3px; border-radius: 2px; background: #8886 }
.played { height: 100%; border-radius: inherit; background: var(--accent); transform-origin: 0 }
.mark { position: absolute; top: -3px; width: 9px; height: 9px; margin-left: -4.5px; border: 1.5px solid var(--accent); border-radius: 50%; background: var(--page) }

.problem button { height: 24px; margin-inline-start: 6px; font-size: inherit }
.problem { font-size: var(--small); line-height: 1.35; text-align: center; overflow-wrap: anywhere }
.room > .problem { position: absolute; bottom: 0; z-index: 2; max-width: 100%; padding: 6px 12px; border: 1px solid #8888; border-radius: 8px; background: var(--page) }
.false-claims { flex: none; font-size: var(--small); text-align: start }
.false-claims summary { padding: 3px 0; color: var(--alert); cursor: pointer }
.false-claims p { max-height: 6em; overflow-y: auto; white-space: pre-line }

.remark { padding: 4px 0; font-size: clamp(13px, .5em, 16px); line-height: 1.35; overflow-wrap: anywhere }
.remark button { height: 24px; color: inherit; font-size: inherit; text-decoration: underline }
.plain { text-align: center }
.plain img { flex: 1 1 auto; width: 100%; min-height: 0; object-fit: scale-down }

/* About as tall as a typical player, which can then take its place exactly. */
.placeholder { justify-content: center; gap: 12px; min-height: min(80vw + 80px, 520px); text-align: center }
.placeholder ol { display: grid; gap: .4em; max-height: 280px; min-height: 0; margin: 0; padding: 0; overflow: hidden; list-style: none; line-height: 1.35; overflow-wrap: anywhere }
.placeholder img { display: none; max-width: 100%; min-height: 0; margin-inline: auto }
.placeholder.fitted { min-height: 0 }
.placeholder.on-slide { font-size: min(1em, 22px) }
.placeholder label { display: grid; justify-items: center; gap: 4px; font-size: var(--small) }
progress { width: min(100%, 240px); accent-color: var(--accent) }

@media screen {
  .captions p:not(.current, .announcer), .motion + .still, .covered, .live .scrubber { visibility: hidden }
  .live .picture { cursor: auto }
  .static .controls, .printed { display: none }
}
@media (prefers-reduced-motion: reduce) {
  .has-panels.unstarted .panels { display: grid }
  .has-panels.unstarted :is(.picture, .captions) { display: none }
}
@media print {
  .has-panels .panels { display: grid }
  .has-panels :is(.picture, .captions) { display: none }
  .motion, .moving, .remark, .controls, .room > .problem, .placeholder label, .placeholder button { display: none }
  .captions p:not(.of-still) { visibility: hidden }
  .picture { print-color-adjust: exact }
  .placeholder { min-height: 0 }
  .placeholder img { display: block }
  .placeholder ol { max-height: none }
}
@media (forced-colors: active) {
  .picture.transparent { --color-ground: Canvas }
  .play::before, .played { forced-color-adjust: none; background: ButtonText }
  .track { forced-color-adjust: none; background: GrayText }
}`);
