// Many questions to a node's RPC at once, as JSON-RPC batches: reading a whole chain takes thousands. Where one
// question has no result the whole read fails: a hole in it would hide what is looked for.

import { CodedError, reasonOf } from "@timecoin/protocol/types/errors";
import { boundedArray, boundedText } from "@timecoin/sdk/rpc-client";
import * as z from "zod";

/** No list in an honest answer is longer: the transactions of a block, signers, validators, coins. */
const MOST_IN_LIST = 65_536;

/** A list in a member's answer. */
export const listOf = <T extends z.ZodType>(item: T) => boundedArray(item, MOST_IN_LIST);

/** What a node takes by default. */
const MOST_IN_BATCH = 10;
const TIMEOUT_MS = 30_000;
/** A node's results to one request have 8 MiB at most (rpc/response-buffer.ts). The rest is for what stands around them. */
const MAX_ANSWER_BYTES = 9 * 1024 * 1024;

export interface Question {
  readonly method: string;
  readonly params: readonly unknown[];
}

const Numbered = z.looseObject({ id: z.int() });
const Answer = z.object({ result: z.unknown().refine((result) => result !== undefined) });

const bad = (url: string, questions: readonly Question[], text: string): CodedError => {
  const methods = [...new Set(questions.map(({ method }) => method))].join(", ");
  return new CodedError("RPC_BAD_ANSWER", `${url}: ${methods}: ${text.slice(0, 200)}`);
};

/**
 * The answers to a batch in its order, each a result or an error of JSON-RPC.
 * @throws CodedError RPC_UNREACHABLE or RPC_BAD_ANSWER.
 */
export async function postBatch(
  url: string,
  questions: readonly Question[],
  timeoutMs = TIMEOUT_MS,
): Promise<readonly unknown[]> {
  const body = questions.map((question, id) => ({ jsonrpc: "2.0", id, ...question }));
  let text: string;
  try {
    const response = await fetch(url, {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: JSON.stringify(body),
      redirect: "error",
      signal: AbortSignal.timeout(timeoutMs),
    });
    text = await boundedText(response, url, MAX_ANSWER_BYTES);
  } catch (cause) {
    if (cause instanceof CodedError) throw cause;
    // What fetch throws says no more than that it failed.
    const reason = reasonOf(cause instanceof Error ? (cause.cause ?? cause) : cause);
    throw new CodedError("RPC_UNREACHABLE", `${url}: ${reason}`, { cause });
  }
  const answers = boundedArray(Numbered, questions.length).safeParse(parsed(text));
  if (!answers.success || answers.data.length !== questions.length) throw bad(url, questions, text);
  return answers.data.toSorted((a, b) => a.id - b.id);
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

function* batchesOf(questions: Iterable<Question>): Generator<readonly Question[]> {
  const batch: Question[] = [];
  for (const question of questions)
    if (batch.push(question) === MOST_IN_BATCH) yield batch.splice(0);
  if (batch.length > 0) yield batch;
}

/**
 * The results in the order of the questions, each read by the schema.
 * @throws CodedError RPC_UNREACHABLE or RPC_BAD_ANSWER.
 */
export async function askAll<T>(
  url: string,
  questions: Iterable<Question>,
  schema: z.ZodType<T>,
  timeoutMs = TIMEOUT_MS,
): Promise<readonly T[]> {
  const results: T[] = [];
  for (const batch of batchesOf(questions)) {
    for (const answer of await postBatch(url, batch, timeoutMs)) {
      const result = schema.safeParse(Answer.safeParse(answer).data?.result);
      if (!result.success) throw bad(url, batch, JSON.stringify(answer));
      results.push(result.data);
    }
  }
  return results;
}
