// The style sheet of report.html, for light, dark and print. It loads nothing. Pure.

import { markup } from "../markup.ts";

export const PAGE_STYLE = markup`<style>
:root{color-scheme:light dark;--page:#f4f5f8;--paper:#fff;--ink:#1b2230;--soft:#586274;--rule:#e1e5ec;--bar:#1f62c9;--good:#17733d;--good-tint:#e6f4ea;--bad:#b92433;--bad-tint:#fcebec;--open:#875404;--open-tint:#fdf2d9}
@media (prefers-color-scheme:dark){:root{--page:#0e1117;--paper:#171b23;--ink:#e7eaf0;--soft:#9ea8b9;--rule:#2c3340;--bar:#74aaff;--good:#68d391;--good-tint:#15291f;--bad:#ff8590;--bad-tint:#351a1f;--open:#f0bb5e;--open-tint:#30260f}}
*{box-sizing:border-box}
body{margin:0;background:var(--page);color:var(--ink);font:14px/1.5 system-ui,sans-serif;font-variant-numeric:tabular-nums}
main{max-width:1120px;margin:0 auto;padding:32px 16px 48px}
h1{margin:0;font-size:28px;line-height:1.25;letter-spacing:-.01em;overflow-wrap:anywhere}
h2{margin:0;font-size:17px}
p{margin:0}
section{margin-top:16px;padding:20px 24px;background:var(--paper);border:1px solid var(--rule);border-radius:10px}
.soft,th,dt,small{color:var(--soft)}
small{display:block;font-size:12.5px}
.good{--tone:var(--good);--tint:var(--good-tint)}
.bad{--tone:var(--bad);--tint:var(--bad-tint)}
.open{--tone:var(--open);--tint:var(--open-tint)}
.icon{width:1.1em;height:1.1em;flex:none;fill:none;stroke:currentColor;stroke-width:1.7;stroke-linecap:round;stroke-linejoin:round}
.result{display:inline-flex;align-items:center;gap:.4em;color:var(--tone);font-weight:600;white-space:nowrap;vertical-align:top}
.verdict{background:var(--tint);border-color:var(--tone)}
.verdict h2{font-size:24px}
.verdict ul{margin:8px 0 0;padding-left:20px;overflow-wrap:anywhere}
a{color:var(--bar)}
dl{display:grid;grid-template-columns:repeat(auto-fit,minmax(140px,1fr));gap:16px 24px;margin:0}
dd{margin:0}
dd b{font-size:21px;font-weight:600}
.scroll{margin-top:12px;overflow-x:auto}
.scroll .tl{display:block;min-width:860px}
table{width:100%;border-collapse:collapse}
th,td{padding:7px 8px;text-align:left;vertical-align:top;border-top:1px solid var(--rule)}
thead th{border-top:0;font-size:12.5px;font-weight:500;white-space:nowrap}
tbody th{color:var(--ink);font-weight:600}
tbody th[rowspan]{min-width:120px}
tbody th small{font-weight:400}
tfoot th,tfoot td{color:var(--ink);font-weight:600;border-top:2px solid var(--soft)}
tr.bad,tr.open{background:var(--tint)}
.wide{min-width:760px}
.text{overflow-wrap:anywhere;min-width:110px}
.check{width:41%}
.name{display:inline-block;min-width:160px;padding-right:6px}
.meaning{display:inline-block;color:var(--soft);font-size:12.5px;font-weight:400}
.limit{width:14%}
.scroll .ladder{min-width:0;max-width:480px}
.after{margin-top:10px}
.fault{min-width:170px;max-width:300px}
.more td{border-top:0;padding-top:0}
.number{text-align:right;white-space:nowrap}
.whole{white-space:nowrap}
.zero,.zero th{color:var(--soft);font-weight:400}
.meter{width:60px;height:8px;margin-right:8px}
.meter rect{fill:var(--rule)}
.meter .used{fill:var(--bar)}
.bad .meter .used{fill:var(--bad)}
.halves{display:grid;grid-template-columns:repeat(auto-fit,minmax(min(100%,380px),1fr));gap:0 40px;align-items:start}
summary{margin:8px;cursor:pointer;font-weight:600}
details .halves{padding:0 8px}
pre{margin:10px 0 0;padding:12px 14px;background:var(--page);border-radius:6px;font:13px/1.5 ui-monospace,monospace;white-space:pre-wrap;overflow-wrap:anywhere;user-select:all}
@media screen and (max-width:840px){
.wide,.wide tbody{display:block;min-width:0}
.wide thead{position:absolute;width:1px;height:1px;overflow:hidden;clip-path:inset(50%)}
.wide tr{display:flex;flex-wrap:wrap;gap:2px 16px;padding:9px 8px;border-top:1px solid var(--rule)}
.wide tr.more{padding-top:0;border-top:0}
.wide tr>*{width:auto;min-width:0;max-width:100%;padding:0;border:0;text-align:left;overflow-wrap:anywhere}
.wide td:empty{display:none}
.wide .step{order:-3;flex-basis:100%}
.wide .step small{display:inline;margin-left:8px}
.wide .lead{order:-2;flex:1 1 calc(100% - 140px)}
.wide .end{order:-1}
.wide .name,.wide .meaning{display:block}
.wide .metric{flex-basis:100%}
.periods tr>.number{flex-basis:calc(50% - 8px)}
.wide tr:has(.end):not(:has(.metric))::before{content:"";flex-basis:100%}
.wide [data-label]::before{content:attr(data-label) " ";color:var(--soft);font-size:12.5px}
}
@media (max-width:600px){section{padding:16px 12px}dl{grid-template-columns:1fr 1fr}}
@media print{body{background:none}main{padding:0}tr,.tl{break-inside:avoid}.scroll .tl,.wide{min-width:0}}
</style>`;
