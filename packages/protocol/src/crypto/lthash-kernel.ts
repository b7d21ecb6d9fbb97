// Expands two LtHash elements at once and adds them to an accumulator, in WebAssembly SIMD. Each 128-bit value holds
// the same 64-bit word of two Keccak states, so one permutation serves both elements. The steps and their names are
// those of FIPS 202. No binary is checked in: the module is assembled from this file when it is first needed.

import {
  assembleModule,
  type Code,
  doWhile,
  I32,
  i16x8,
  i32,
  i64x2,
  local,
  V128,
  v128,
} from "./wasm-assembler.ts";

/** SHAKE128 absorbs and squeezes 168 of the state's 200 bytes at a time. */
const RATE_BYTES = 168;
const STATE_BYTES = 200;
const ROUNDS = 24;
const SUM_BYTES = 2048;

/** The longest element that fits into one block with its padding. */
export const MAX_PAIRED_BYTES = RATE_BYTES - 1;

/** An element, and whether it is added or subtracted. */
export interface Term {
  readonly element: Uint8Array;
  readonly sign: 1 | -1;
}

/** Adds two terms of at most MAX_PAIRED_BYTES each to an accumulator of 2,048 bytes, in place. */
export type AddPair = (sum: Uint8Array, first: Term, second: Term) => void;

// Addresses in the module's memory.
/** Two copies of the paired state, 400 bytes each. A round reads one and writes the other. */
const STATE = 0;
const OTHER_STATE = 512;
/** The two elements, each padded to a whole state. */
const INPUTS = 1024;
/** Eight 16-bit factors: four times the first sign, then four times the second. */
const SIGNS = 1536;
const ROUND_CONSTANTS = 1600;
/** The accumulator. The last block of output reaches 136 bytes past its end, which nothing reads. */
const SUM = 2048;

// Local variables. Those of 128 bits come in rows of five, indexed by x modulo 5.
const [FROM, TO, ROUND_OFFSET, SUM_OFFSET] = [0, 1, 2, 3];
const SCRATCH = 4;
const parity = (x: number): number => 5 + (x % 5);
const thetaEffect = (x: number): number => 10 + (x % 5);
const plane = (x: number): number => 15 + (x % 5);
const LOCALS = [...Array<number>(4).fill(I32), ...Array<number>(16).fill(V128)];

const { get, set } = local;
const ZERO = i32.const(0);

const times = (count: number, code: (i: number) => Code): Code[] =>
  Array.from({ length: count }, (_, i) => code(i));

const wordOffset = (x: number, y: number): number => 16 * (x + 5 * y);

const rotateLeft = (variable: number, bits: number): Code =>
  bits === 0
    ? get(variable)
    : v128.or(i64x2.shl(get(variable), bits), i64x2.shrU(get(variable), 64 - bits));

/** The rotation of word (x, y) in step rho (FIPS 202, algorithm 2). */
function rhoBits(x: number, y: number): number {
  for (let t = 0, atX = 1, atY = 0; t < 24; t++) {
    if (atX === x && atY === y) return (((t + 1) * (t + 2)) / 2) % 64;
    [atX, atY] = [atY, (2 * atX + 3 * atY) % 5];
  }
  return 0;
}

/** Writes the 24 constants of step iota, 64 bits each, into zeroed memory (FIPS 202, algorithms 5 and 6). */
function writeRoundConstants(memory: DataView): void {
  let register = 1;
  for (let round = 0; round < ROUNDS; round++) {
    let constant = 0n;
    for (let j = 0; j < 7; j++) {
      if (register & 1) constant |= 1n << BigInt(2 ** j - 1);
      register = (register << 1) ^ (register & 0x80 ? 0x171 : 0);
    }
    memory.setBigUint64(ROUND_CONSTANTS + 8 * round, constant, true);
  }
}

/** Computes what step theta adds to each column. */
function theta(): Code {
  const column = (x: number): Code[] => times(5, (y) => v128.load(get(FROM), wordOffset(x, y)));
  return [
    times(5, (x) =>
      set(
        parity(x),
        column(x).reduce((a, b) => v128.xor(a, b)),
      ),
    ),
    times(5, (x) =>
      set(thetaEffect(x), v128.xor(get(parity(x + 4)), rotateLeft(parity(x + 1), 1))),
    ),
  ];
}

/** The rest of a round, for the five words of plane y. One plane at a time fits into the processor's registers. */
function writePlane(y: number): Code {
  const rhoAndPi = times(5, (x) => {
    const [fromX, fromY] = [(x + 3 * y) % 5, x];
    const word = v128.load(get(FROM), wordOffset(fromX, fromY));
    return [
      set(SCRATCH, v128.xor(word, get(thetaEffect(fromX)))),
      set(plane(x), rotateLeft(SCRATCH, rhoBits(fromX, fromY))),
    ];
  });
  const chiAndIota = times(5, (x) => {
    const chi = v128.xor(get(plane(x)), v128.andNot(get(plane(x + 2)), get(plane(x + 1))));
    const constant = v128.load64Splat(get(ROUND_OFFSET), ROUND_CONSTANTS);
    return v128.store(get(TO), wordOffset(x, y), x + y === 0 ? v128.xor(chi, constant) : chi);
  });
  return [rhoAndPi, chiAndIota];
}

/** Runs `body` with `counter` at 0, step, 2 × step and so on, below `end`. */
const forRange = (counter: number, step: number, end: number, body: Code): Code => [
  set(counter, ZERO),
  doWhile(
    [body, set(counter, i32.add(get(counter), i32.const(step)))],
    i32.ltU(get(counter), i32.const(end)),
  ),
];

/** Keccak-f[1600]. The number of rounds is even, so the result is at STATE again. */
function permute(): Code {
  const swapStates = [set(TO, i32.xor(get(FROM), i32.const(STATE ^ OTHER_STATE)))];
  const round = [swapStates, theta(), times(5, writePlane), set(FROM, get(TO))];
  return [set(FROM, i32.const(STATE)), forRange(ROUND_OFFSET, 8, 8 * ROUNDS, round)];
}

/** Interleaves the two padded elements into the paired state. */
const absorb = (): Code =>
  times(STATE_BYTES / 8, (i) => {
    const first = v128.load64Splat(ZERO, INPUTS + 8 * i);
    const second = v128.load64Splat(ZERO, INPUTS + STATE_BYTES + 8 * i);
    return v128.store(ZERO, STATE + 16 * i, i64x2.shuffle(first, second, [0, 2]));
  });

/** Adds one block of both outputs, each times its sign, to the accumulator: four lanes for each word. */
const squeeze = (): Code =>
  times(RATE_BYTES / 8, (i) => {
    const signed = i16x8.mul(v128.load(ZERO, STATE + 16 * i), v128.load(ZERO, SIGNS));
    const both = i16x8.add(get(SCRATCH), i64x2.shuffle(get(SCRATCH), get(SCRATCH), [1, 0]));
    const lanes = v128.load64Splat(get(SUM_OFFSET), SUM + 8 * i);
    return [
      set(SCRATCH, signed),
      v128.store64Low(get(SUM_OFFSET), SUM + 8 * i, i16x8.add(lanes, both)),
    ];
  });

/** The part of the WebAssembly API that is used here. TypeScript declares it only with the browser's library. */
declare const WebAssembly: {
  validate(bytes: Uint8Array): boolean;
  Module: new (bytes: Uint8Array) => object;
  Instance: new (
    module: object,
  ) => { exports: { run: () => void; memory: { buffer: ArrayBuffer } } };
};

/** Assembles and compiles the kernel. Returns undefined if the processor lacks the SIMD instructions. */
export function compileAddPair(): AddPair | undefined {
  const body = [absorb(), forRange(SUM_OFFSET, RATE_BYTES, SUM_BYTES, [permute(), squeeze()])];
  const binary = assembleModule(LOCALS, body);
  if (!WebAssembly.validate(binary)) return undefined;
  const { run, memory } = new WebAssembly.Instance(new WebAssembly.Module(binary)).exports;
  const bytes = new Uint8Array(memory.buffer);
  const numbers = new DataView(memory.buffer);
  const result = bytes.subarray(SUM, SUM + SUM_BYTES);
  writeRoundConstants(numbers);

  function writeTerm(half: 0 | 1, { element, sign }: Term): void {
    const start = INPUTS + half * STATE_BYTES;
    const last = start + RATE_BYTES - 1;
    bytes.fill(0, start, start + RATE_BYTES);
    bytes.set(element, start);
    // SHAKE's suffix and padding. Their first and last byte may be the same.
    numbers.setUint8(start + element.length, 0x1f);
    numbers.setUint8(last, numbers.getUint8(last) | 0x80);
    for (let lane = 0; lane < 4; lane++) numbers.setInt16(SIGNS + 8 * half + 2 * lane, sign, true);
  }

  return (sum, first, second) => {
    writeTerm(0, first);
    writeTerm(1, second);
    result.set(sum);
    run();
    sum.set(result);
  };
}
