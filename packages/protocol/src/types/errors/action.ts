// The next step for a code. The whole catalogue is too large for a page, so a bundler for browsers takes
// action-browser.ts in place of this file.

import { ERRORS, type ErrorCode } from "./catalogue.ts";

export const findAction = (code: ErrorCode): string => ERRORS[code].action;
