// The builds, hardware and settings of a run, as parts of a page and of junit.xml. Pure.

import type { Settings, Tested } from "../../plan/tested.ts";
import { type Content, type Markup, markup } from "../markup.ts";
import { type Fact, settingFacts, testedFacts } from "../tested.ts";

export const factTable = (facts: readonly Fact[]): Markup =>
  markup`<div class="scroll"><table><tbody>${facts.map(
    ({ name, value }) =>
      markup`<tr><th scope="row" class="text limit">${name}</th><td class="text">${value}</td></tr>`,
  )}</tbody></table></div>`;

export const settingList = (settings: Settings): Markup =>
  markup`<details><summary>${Object.keys(settings).length} settings</summary>
<div class="halves">${settingFacts(settings).map(
    ({ name, value }) => markup`<p class="text"><span class="soft">${name}</span> ${value}</p>`,
  )}</div></details>`;

export const testedSection = (tested: Tested | undefined): Content =>
  tested !== undefined &&
  markup`<section><h2>What was tested</h2><p class="soft">The members reported their versions themselves.</p>
${factTable(testedFacts(tested))}
${settingList(tested.settings)}</section>`;

/** The first child of a JUnit test suite. */
export const propertiesOf = (facts: readonly Fact[]): Markup =>
  markup`  <properties>
${facts.map(({ name, value }) => markup`    <property name="${name}" value="${value}"/>`)}
  </properties>
`;

export const testedProperties = (tested: Tested | undefined): Content =>
  tested !== undefined && propertiesOf([...testedFacts(tested), ...settingFacts(tested.settings)]);
