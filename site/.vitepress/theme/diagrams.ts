// Draws the diagrams of a page. A browser loads Mermaid only for a page that has a diagram.

/** The global that Mermaid's bundle defines. */
declare const mermaid: {
  initialize(settings: object): void;
  render(id: string, source: string): Promise<{ svg: string }>;
};

/** Text that shrinks below this share of its size is hard to read. */
const MIN_SCALE = 0.7;

let loading: Promise<unknown> | undefined;
let drawn = 0;

function loadMermaid(): Promise<unknown> {
  return new Promise((onload, onerror) => {
    const script = document.createElement("script");
    document.head.append(Object.assign(script, { src: "/mermaid.js", onload, onerror }));
  });
}

interface Drawing {
  readonly svg: string;
  readonly widthPx: number;
}

async function draw(source: string): Promise<Drawing> {
  const { svg } = await mermaid.render(`diagram-${drawn++}`, source);
  return { svg, widthPx: Number(/viewBox="\S+ \S+ (\S+)/.exec(svg)?.[1]) };
}

/** A flowchart that is too wide is turned, if that makes it narrower. */
async function drawToFit(source: string, availablePx: number): Promise<Drawing> {
  const asWritten = await draw(source);
  const turned = source.replace(/^(flowchart|graph) (LR|TB|TD)/, (_, kind: string, direction) =>
    direction === "LR" ? `${kind} TB` : `${kind} LR`,
  );
  if (asWritten.widthPx * MIN_SCALE <= availablePx || turned === source) return asWritten;
  const other = await draw(turned);
  return other.widthPx < asWritten.widthPx ? other : asWritten;
}

/** The whole diagram is visible. If that makes it small, a button shows it at its full size. */
function show(block: HTMLElement, { svg, widthPx }: Drawing): void {
  block.innerHTML = svg;
  if (widthPx * MIN_SCALE <= block.clientWidth) return;
  block.style.setProperty("--full-width", `${widthPx}px`);
  const button = Object.assign(document.createElement("button"), { textContent: "Enlarge" });
  button.addEventListener("click", () => {
    button.textContent = block.classList.toggle("enlarged") ? "Shrink" : "Enlarge";
  });
  block.prepend(button);
}

/** A drawing is not as high as its source. If the reader is at the target of a link, that target must not move. */
function keepingInPlace(target: Element | null, change: () => void): void {
  const beforePx = target?.getBoundingClientRect().top ?? -1;
  change();
  if (target === null || beforePx < 0 || beforePx > innerHeight) return;
  scrollBy(0, target.getBoundingClientRect().top - beforePx);
}

export async function drawDiagrams(linkTarget: () => Element | null): Promise<void> {
  const blocks = document.querySelectorAll<HTMLElement>(".mermaid:not(.started)");
  if (blocks.length === 0) return;
  for (const block of blocks) block.classList.add("started");
  loading ??= loadMermaid();
  await loading;
  mermaid.initialize({ startOnLoad: false, theme: "neutral" });
  for (const block of blocks) {
    const drawing = await drawToFit(block.textContent, block.clientWidth);
    // The jump to a link's target takes place in the next frame.
    await new Promise(requestAnimationFrame);
    keepingInPlace(linkTarget(), () => show(block, drawing));
  }
}
