// The style sheets of fence.js. They are adopted, so a host's content security policy need not allow inline styles.

/** Inside the element. Its <div> has the element's status as its id, and the last 48 px are the row below the picture. */
export const FIGURE_STYLE = `
:host { scroll-margin-top: 64px }
iframe { color-scheme: light }
.dark iframe { color-scheme: dark }
:host(:is([guide=false], [guide="0"]):not([theme], [controls])) div:not(#failed) { background: none; box-shadow: none }
:host(:is([guide=false], [guide="0"]):not([poster], [loading=click])) img, :host([data-still]) img { display: none }
@media (width < 600px) { :host(:is([guide=false], [guide="0"])) { height: 560px } }
:host([tour^="#scenario="]) { height: 520px }

[name=poster] { display: block; position: absolute; inset: 0 0 48px; pointer-events: none }
::slotted([slot=poster]) { display: block; width: 100%; height: 100%; object-fit: contain }
:host([data-still]) #loading iframe { opacity: 0 }
:host([data-still]) button { z-index: 1; padding: 6px; place-items: end start }
:host([data-still]) b { padding: 6px 14px }
#failed ~ [name=poster] { inset: 72px 0 0 }
#failed ::slotted(img) { max-width: 100%; max-height: 80% }
@media screen { #ready ~ [name=poster] { display: none } }
@media print {
  :host([data-still]) { height: auto !important }
  :host([data-still]) div { display: none }
  [name=poster] { position: static }
}

.opening, .printed { display: none }
@media screen {
  :is(#poster, #loading):not(.dark) ~ .opening.in-light, :is(#poster, #loading).dark ~ .opening.in-dark {
    display: block; position: absolute; inset: 0; overflow: hidden; border-radius: inherit; pointer-events: none;
  }
  /* The app may have a failed download to report. */
  #loading ~ .opening { animation: give-way 0s 10s forwards }
  @keyframes give-way { to { visibility: hidden } }
}
@media print {
  :host([data-printed]:not([data-slide])) { height: auto !important; min-height: 0 !important }
  :host([data-printed]) div { display: none }
  :host([data-printed]:not([data-invalid])) .printed { display: block; white-space: pre-line }
}

/* A figure with a player has no frame, and shows nothing of the element but its live iframe. */
:host([data-player]) { break-inside: avoid }
:host([data-player][data-own-height]) { height: auto }
:host([data-player]) > div { display: none }
:host([data-player]) div > :not(iframe), :host([data-player]) [name=poster], :host([data-invalid]) .player { display: none }
:host([data-player]) iframe { --netsplit-scale: 1 }
.player, .netsplit-plain { height: 100% }
.fallback { display: block; text-align: center }
.fallback::slotted(img) { max-width: 100%; height: auto }
@media print { :host([data-player]) div { display: none } }

/* On a slide, a figure has the height and the scale that deck/fit.js gives it, also in print. */
:host([data-slide]) { flex: none; align-self: stretch; width: 100% }
/* A centered layout is as wide as its content. This asks for much width, and insists on none. */
:host([data-slide])::before { content: ""; display: grid; grid-template-columns: minmax(0, 1200px) }
:host([data-slide]) div:not(#failed) { overflow: clip }
:host([data-slide]) iframe {
  right: auto; width: calc(100% / var(--netsplit-scale, 1)); height: calc(100% / var(--netsplit-scale, 1));
  scale: var(--netsplit-scale, 1); transform-origin: 0 0;
}
:host([data-slide]) .printed { --picture-height: 100%; height: 100%; overflow: hidden; font: 18px/1.4 system-ui, sans-serif; text-align: start }
:host([data-picture]) div { display: none }
:host([data-picture]:not([data-invalid])) .printed { display: block; white-space: pre-line }
/* A lab runs only while it is on screen, and a fragment is merely transparent. */
@media screen { :host([data-unrevealed]) { translate: 0 -9999px } }

:host([data-invalid]) { height: auto !important }
:host([data-invalid]) :is(div, slot), :host(:not([data-invalid])) section { display: none }
section { padding: 12px 16px; border: 1px solid #d9453b; border-radius: inherit; font: 15px/1.4 system-ui, sans-serif; overflow-wrap: anywhere; text-align: start }
section p { margin: 0 0 8px; font-weight: 600; white-space: pre-line }
pre { margin: 0; font: 13px/1.5 ui-monospace, monospace; white-space: pre-wrap }
pre > * { display: block }
mark { background: #d9453b30; color: inherit }`;

/** In the host page. The selectors are weak, so that a site can restyle the buttons. */
export const PAGE_STYLE = `
a:where([href*="#netsplit:"], [href*="#/netsplit:"]):where([role=button]) {
  padding: .1em .5em; border: 1px solid #8887; border-radius: 8px; font-weight: 600; text-decoration: none;
  -webkit-box-decoration-break: clone; box-decoration-break: clone;
}
a:where([href*="#netsplit:"], [href*="#/netsplit:"]):where([role=button]:hover) { background: #8882 }
[data-netsplit-error]::after { content: " (" attr(data-netsplit-error) ")"; color: #d9453b; font-weight: 400 }
:where(netsplit-lab > [slot=poster]) img { width: 100%; height: 100%; object-fit: contain }`;
