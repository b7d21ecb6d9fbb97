// The default theme of VitePress, with diagrams. A browser loads Mermaid only for a page that has a diagram.

import { onContentUpdated, type Theme } from "vitepress";
import DefaultTheme from "vitepress/theme-without-fonts";
import "./style.css";

/** The global that Mermaid's bundle defines. */
declare const mermaid: {
  initialize(settings: object): void;
  run(): Promise<void>;
};

/** On a narrow screen, a diagram shrinks to this share of its width, and then scrolls. */
const MIN_SCALE = 0.6;

let loading: Promise<unknown> | undefined;

function loadMermaid(): Promise<unknown> {
  return new Promise((onload, onerror) => {
    const script = document.createElement("script");
    document.head.append(Object.assign(script, { src: "/mermaid.js", onload, onerror }));
  });
}

async function drawDiagrams(): Promise<void> {
  if (document.querySelector(".mermaid") === null) return;
  loading ??= loadMermaid();
  await loading;
  mermaid.initialize({ startOnLoad: false, theme: "neutral" });
  await mermaid.run();
  for (const svg of document.querySelectorAll<SVGSVGElement>(".mermaid > svg")) {
    svg.style.minWidth = `${svg.viewBox.baseVal.width * MIN_SCALE}px`;
  }
}

export default {
  extends: DefaultTheme,
  setup: () => onContentUpdated(drawDiagrams),
} satisfies Theme;
