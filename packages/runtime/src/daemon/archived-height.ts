// What the operator and a node share about the limit of pruning.

/** A file beside the genesis file. If it exists, the node prunes no block above the height in it. */
export const ARCHIVED_HEIGHT_FILE = "archived-height";
