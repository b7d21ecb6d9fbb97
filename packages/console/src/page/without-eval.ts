// zod tests for eval when it builds a schema, which the content security policy reports. So this is imported first.

import * as z from "zod";

z.config({ jitless: true });
