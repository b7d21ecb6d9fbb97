// The style and the patterns of every svg element of the class `tl`, for light and dark. Pure.

import { markup } from "../markup.ts";

/** Without the patterns, whose ids may be in a page only once. */
export const CHART_RULES = markup`<style>
.tl{--paper:#fff;--ink:#1b2230;--soft:#586274;--grid:#e1e5ec;--step:#fbe3b8;--shade:#b8700912;--fault:#b87009;--line:#1f62c9;--final:#0b7d73;--halt:#c22e3b;--alert:#7a3fc4;font:12px system-ui,sans-serif;fill:var(--soft)}
@media (prefers-color-scheme:dark){.tl{--paper:#171b23;--ink:#e7eaf0;--soft:#9ea8b9;--grid:#2c3340;--step:#57401a;--shade:#f0b04f12;--fault:#e6a743;--line:#74aaff;--final:#4fd0c0;--halt:#ff8590;--alert:#bd96f7}}
.tl-paper{fill:var(--paper)}
.tl-name{font-size:18px}
.tl-name,.tl-title{font-weight:600;fill:var(--ink)}
.tl-title{font-size:13px}
.tl-label,.tl-tick{text-anchor:end}
.tl-label,.tl-on-step{fill:var(--ink)}
.tl-time{text-anchor:middle}
.tl-note{font-size:11px;stroke:var(--paper);stroke-width:4;stroke-linejoin:round;paint-order:stroke}
.tl-grid{fill:none;stroke:var(--grid)}
.tl-shade{fill:var(--shade)}
.tl-step{fill:var(--step)}
.tl-hit{fill:var(--fault)}
.tl-down{fill:url(#tl-cross);stroke:var(--ink)}
.tl-cross{fill:none;stroke:var(--ink)}
.tl-edge{fill:none;stroke:var(--fault)}
.tl-back{fill:var(--paper);stroke:var(--fault)}
.tl-line{fill:none;stroke:var(--line);stroke-width:1.6;stroke-linejoin:round}
.tl-limit{fill:none;stroke:var(--ink);stroke-dasharray:5 4}
.tl-lower-limit{fill:none;stroke:var(--ink);stroke-dasharray:1.5 3}
.tl-dot{stroke:var(--final);stroke-width:4.5;stroke-linecap:round}
.tl-whisker{fill:none;stroke:var(--final)}
.tl-halt{fill:url(#tl-hatch);stroke:var(--halt);stroke-opacity:.5}
.tl-hatch{stroke:var(--halt);stroke-opacity:.3;stroke-width:1.5}
.tl-plate{fill:var(--paper);stroke:var(--halt)}
.tl-halt-text{fill:var(--halt);font-weight:600;text-anchor:middle}
.tl-firing{fill:var(--alert)}
.tl-pending{fill:var(--paper);stroke:var(--alert)}
.tl-unknown{fill:url(#tl-dots)}
</style>`;

export const CHART_STYLE = markup`${CHART_RULES}
<defs>
<pattern id="tl-hatch" width="7" height="7" patternUnits="userSpaceOnUse" patternTransform="rotate(45)"><path class="tl-hatch" d="M3 0v7"/></pattern>
<pattern id="tl-cross" width="6" height="6" patternUnits="userSpaceOnUse"><rect class="tl-paper" width="6" height="6"/><path class="tl-cross" d="M0 0l6 6M6 0L0 6"/></pattern>
<pattern id="tl-dots" width="4" height="4" patternUnits="userSpaceOnUse"><circle cx="2" cy="2" r="1"/></pattern>
</defs>`;
