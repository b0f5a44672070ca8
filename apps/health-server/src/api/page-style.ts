// core: pure

/** The colours are those of the live page, in `apps/dashboard/src/page/styles/1-base.css`. */
export const pageStyle = `
:root{color-scheme:light dark;--page:#eceff0;--card:#fcfdfd;--text:#0e181c;--dim:#51616a;--line:#d5dde0;--soft:#e9eeef;--pen:#0a6489;--ok:#0b7048;--warning:#8a5200;--critical:#bd2a20;--warn-soft:#f8efdf}
@media (prefers-color-scheme:dark){:root{--page:#090d0f;--card:#11171a;--text:#e4ecef;--dim:#94a5ad;--line:#253138;--soft:#1a2328;--pen:#6ccbf0;--ok:#4cc796;--warning:#efb155;--critical:#ff8278;--warn-soft:#271e10}}
*{box-sizing:border-box}
html{scroll-padding-top:16px}
body{margin:0;background:var(--page);color:var(--text);font:16px/1.55 system-ui,sans-serif;overflow-wrap:break-word;text-size-adjust:100%}
a{color:inherit;text-underline-offset:3px;text-decoration-color:color-mix(in srgb,var(--dim) 75%,transparent)}
a:hover{text-decoration-color:currentcolor}
:focus-visible{outline:2px solid var(--pen);outline-offset:2px}
b,strong{font-weight:600}
.dim,.crumb,.s4,.s5{color:var(--dim)}.get,.s2{color:var(--ok)}.post{color:var(--warning)}.delete{color:var(--critical)}

.top{display:flex;gap:16px;height:56px;padding:0 24px;background:var(--card);border-bottom:1px solid var(--line)}
.top nav{display:flex}
.top a{display:flex;align-items:center;text-decoration:none;white-space:nowrap;outline-offset:-4px}
.name{font-weight:650}
.top nav a{padding:0 11px;border:solid transparent;border-width:2px 0;color:var(--dim);font-size:14px;font-weight:500}
.top nav a:hover,.top nav [aria-current]{color:var(--text)}
.top nav [aria-current]{border-bottom-color:var(--text)}
.sheet,footer{max-width:1320px;margin:auto}
.sheet{display:grid;grid-template-columns:minmax(0,1fr) 264px;gap:24px;align-items:start;padding:24px 24px 0}
main{padding:28px 36px;background:var(--card);border:1px solid var(--line);border-radius:10px}
main:only-child{grid-column:1/-1}
.side{position:sticky;top:0;max-height:100vh;overflow-y:auto;padding:12px 4px;font-size:14px}
.side h2{margin:18px 0 4px;font-size:14px}
.side ul{margin:0;padding:0;list-style:none}
.side summary{padding:4px 0;cursor:pointer}
.side details>ul{margin:0 0 8px 15px}
.side li{margin:0}
.side a{display:block;padding:4px 0;text-decoration:none}
.side li a{color:var(--dim)}
.side li a:hover,.side li [aria-current]{color:var(--text)}
.side [aria-current]{font-weight:600}
.side b{display:inline-block;min-width:50px;font-size:11px}
.side code,h1 code,h2 code,h3 code,pre code,a code,td:first-child code{padding:0;background:none}
.jump{display:none}
footer{display:flex;flex-wrap:wrap;gap:0 18px;padding:4px 24px 24px;color:var(--dim);font-size:13px}
footer a{display:flex;align-items:center;min-height:44px}

h1,h2,h3,h4{font-weight:650;line-height:1.25}
h1{margin:0 0 16px;font-size:34px;line-height:1.12;letter-spacing:-.022em}
h2{margin:36px 0 8px;font-size:21px}
h3{margin:24px 0 6px;font-size:17px}
h3 a{text-decoration:none}
h4{margin:16px 0 4px;color:var(--dim);font-size:14px}
p,ul,ol{max-width:46em;margin:0 0 14px}
ul,ol{padding-left:22px}
li{margin:4px 0}
blockquote{margin:0;padding-left:14px;border-left:3px solid var(--line)}
img{max-width:100%;border:1px solid var(--line);border-radius:7px}
.crumb{margin-bottom:8px;font-size:14px}
.search{display:flex;gap:8px;max-width:26em;margin-bottom:20px}
.search *{min-height:44px;padding:0 12px;border:1px solid var(--line);border-radius:7px;background:var(--page);color:inherit;font:inherit}
.search input{flex:1;min-width:0}
.say{padding:10px 16px;border:1px solid color-mix(in srgb,var(--warning) 35%,transparent);border-radius:10px;background:var(--warn-soft)}
code{padding:1px 5px;border-radius:4px;background:var(--soft);font:.875em ui-monospace,monospace}
pre{margin:0 0 16px;padding:12px 14px;overflow-x:auto;border-radius:7px;background:var(--soft);font:15px/1.4 ui-monospace,monospace}
.scroll{margin-bottom:16px;overflow-x:auto}
table{width:100%;border-collapse:collapse;font-size:14px}
th{color:var(--dim);font-size:12px;font-weight:500;text-align:left}
td,th{padding:8px 14px 8px 0;vertical-align:top}
tbody tr{border-top:1px solid var(--line)}

.runbook h2{margin:24px 0 4px;font-size:17px}
.runbook h1{margin-bottom:6px}
article{margin-top:20px;border-top:1px solid var(--line)}
h2 code,h3 code,strong code{font-size:1em;font-weight:700}
article:target h3{text-decoration:underline}
article table{table-layout:fixed}
article td:first-child{width:32%}
article td:nth-child(2){width:26%}
.mark{padding:1px 8px;border:1px solid var(--line);border-radius:99px;color:var(--dim);font-size:12px;font-weight:400;white-space:nowrap}
dl{display:grid;grid-template-columns:auto minmax(0,1fr);gap:2px 12px;margin:0}
dt{font-weight:600;font-variant-numeric:tabular-nums}
dd{margin:0}

@media (max-width:1000px){
.sheet{display:block}
.side{position:static;max-height:none;padding:0 16px}
.side a,.side summary{padding:11px 0}
.jump:not(:has(+.runbook)){display:block;float:right;margin:-11px 0 -11px 12px;padding:11px 0;color:var(--dim);font-size:14px}
}
@media (max-width:720px){
.top{height:52px;padding:0 4px}
.top nav,.top nav a{flex:auto;justify-content:center}
.top .name,thead{display:none}
.sheet{padding:0}
main{padding:18px 16px;border-width:0 0 1px;border-radius:0}
footer{padding-inline:16px}
h1{font-size:25px}
h2{font-size:19px}
table{font-size:15px}
table,tbody,tr,td{display:block}
tr{padding:10px 0}
tbody tr td:nth-child(n){width:auto;padding:0}
td:first-child{font-weight:600}
td:empty{display:none}
td[data-name]::before{content:attr(data-name) ": ";color:var(--dim)}
}
`;
