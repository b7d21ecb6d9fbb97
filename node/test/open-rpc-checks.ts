// Validates an OpenRPC document against the specification's meta-schema, and values against the document's schemas.
// Each function returns the faults as text, or "" if there are none.

import { createRequire } from "node:module";
import { Ajv, type SchemaObject } from "ajv";

const JSON_SCHEMA = "http://json-schema.org/draft-07/schema";

/** The package's typings do not declare its value. */
const { openrpcDocument } = createRequire(import.meta.url)("@open-rpc/meta-schema") as {
  readonly openrpcDocument: SchemaObject;
};

export function documentFaults(document: unknown): string {
  const ajv = new Ajv({ strict: false, validateFormats: false });
  // The meta-schema refers to JSON Schema draft 7 by another name, with and without a slash.
  ajv.addSchema({ $ref: JSON_SCHEMA }, "https://meta.json-schema.tools");
  const definitions = { JSONSchemaObject: { properties: { $ref: { type: "string" } } } };
  ajv.addSchema({ definitions }, "https://meta.json-schema.tools/");
  return ajv.validate({ ...openrpcDocument, $schema: JSON_SCHEMA }, document)
    ? ""
    : ajv.errorsText();
}

const values = new Ajv({ allowUnionTypes: true });

export const valueFaults = (schema: SchemaObject, value: unknown): string =>
  values.validate(schema, value) ? "" : values.errorsText();
