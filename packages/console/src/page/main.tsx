// The page's entry point. The server names its source in the attributes of the body.

import { render } from "preact";
import { App } from "./app.tsx";

const { title = "", devnet = "" } = document.body.dataset;
render(
  <App title={title} devnet={devnet === "" ? undefined : devnet} />,
  document.body.appendChild(document.createElement("div")),
);
