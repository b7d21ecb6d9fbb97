// Encodes the few WebAssembly instructions that lthash-kernel.ts needs, in the binary format of WebAssembly 2.0. Each
// function takes the code of its operands and returns the code of the whole expression, so nested calls read like the
// folded text format. The engine validates the result when it compiles the module.

/** The bytes of some instructions, nested as they were composed. */
export type Code = number | readonly Code[];

export const I32 = 0x7f;
export const V128 = 0x7b;
const END = 0x0b;

/** LEB128 of a number that is not negative. A signed number needs a clear sign bit in its last byte. */
function leb128(value: number, isSigned = false): Code {
  if (value < (isSigned ? 0x40 : 0x80)) return value;
  return [(value & 0x7f) | 0x80, leb128(value >>> 7, isSigned)];
}

const simd = (opcode: number): Code => [0xfd, leb128(opcode)];
/** The operand of a memory access: no promise of alignment, and a constant offset. */
const at = (offset: number): Code => [0, leb128(offset)];

export const local = {
  get: (index: number): Code => [0x20, leb128(index)],
  set: (index: number, value: Code): Code => [value, 0x21, leb128(index)],
};

export const i32 = {
  const: (value: number): Code => [0x41, leb128(value, true)],
  add: (a: Code, b: Code): Code => [a, b, 0x6a],
  xor: (a: Code, b: Code): Code => [a, b, 0x73],
  ltU: (a: Code, b: Code): Code => [a, b, 0x49],
};

export const v128 = {
  load: (base: Code, offset: number): Code => [base, simd(0x00), at(offset)],
  store: (base: Code, offset: number, value: Code): Code => [base, value, simd(0x0b), at(offset)],
  /** Loads 64 bits into both halves. */
  load64Splat: (base: Code, offset: number): Code => [base, simd(0x0a), at(offset)],
  /** Stores the low half. */
  store64Low: (base: Code, offset: number, value: Code): Code => [
    [base, value],
    [simd(0x5b), at(offset), 0],
  ],
  /** a & ~b */
  andNot: (a: Code, b: Code): Code => [a, b, simd(0x4f)],
  or: (a: Code, b: Code): Code => [a, b, simd(0x50)],
  xor: (a: Code, b: Code): Code => [a, b, simd(0x51)],
};

export const i16x8 = {
  add: (a: Code, b: Code): Code => [a, b, simd(0x8e)],
  mul: (a: Code, b: Code): Code => [a, b, simd(0x95)],
};

export const i64x2 = {
  shl: (a: Code, bits: number): Code => [a, i32.const(bits), simd(0xcb)],
  shrU: (a: Code, bits: number): Code => [a, i32.const(bits), simd(0xcd)],
  /** Picks two of the four halves of a and b, which are numbered from 0 to 3. Encoded as i8x16.shuffle. */
  shuffle: (a: Code, b: Code, halves: readonly [number, number]): Code => [
    [a, b, simd(0x0d)],
    halves.map((half) => Array.from({ length: 8 }, (_, byte) => 8 * half + byte)),
  ],
};

/** Runs `body`, and repeats it while `condition` is not zero. */
export const doWhile = (body: Code, condition: Code): Code => [
  [0x03, 0x40, body],
  [condition, 0x0d, 0, END],
];

function flatten(code: Code, bytes: number[] = []): number[] {
  if (typeof code === "number") bytes.push(code);
  else for (const part of code) flatten(part, bytes);
  return bytes;
}

function withLength(code: Code): Code {
  const bytes = flatten(code);
  return [leb128(bytes.length), bytes];
}

const vector = (items: readonly Code[]): Code => [leb128(items.length), items];
const section = (id: number, items: readonly Code[]): Code => [id, withLength(vector(items))];
const name = (text: string): Code => vector([...new TextEncoder().encode(text)]);

/**
 * A module without imports. It exports `memory`, one page of 64 KiB that cannot grow, and `run`, a function without
 * parameters or result. `locals` has the type of each local variable.
 */
export function assembleModule(locals: readonly number[], body: Code): Uint8Array<ArrayBuffer> {
  const magicAndVersion = [0x00, 0x61, 0x73, 0x6d, 1, 0, 0, 0];
  const types = section(1, [[0x60, vector([]), vector([])]]);
  const functions = section(3, [0]);
  const memories = section(5, [[0x01, 1, 1]]);
  const exported = section(7, [
    [name("run"), 0x00, 0],
    [name("memory"), 0x02, 0],
  ]);
  const code = section(10, [withLength([vector(locals.map((type) => [1, type])), body, END])]);
  return Uint8Array.from(flatten([magicAndVersion, types, functions, memories, exported, code]));
}
