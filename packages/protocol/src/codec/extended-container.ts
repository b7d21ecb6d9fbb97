// An SSZ container that has gained a last field, without a change to the bytes of values that lack it. A container
// begins with its fixed part, whose length the first offset gives. So the first offset shows which layout follows.

import { type ByteViews, ContainerType, type Type, type ValueOfFields } from "@chainsafe/ssz";

type Fields = Record<string, Type<unknown>>;

/** The value's `name` is undefined in the short layout. */
export type Extended<Base extends Fields, Name extends string, Added> = ValueOfFields<Base> & {
  [_ in Name]?: Added | undefined;
};

export class ExtendedContainerType<
  Base extends Fields,
  Name extends string,
  Added,
> extends ContainerType<Base> {
  override readonly maxSize: number;
  readonly #long: ContainerType<Fields>;
  readonly #name: Name;

  /** `fields` must include one of variable size. */
  constructor(fields: Base, name: Name, added: Type<Added>) {
    super(fields);
    this.#long = new ContainerType<Fields>({ ...fields, [name]: added });
    this.#name = name;
    this.maxSize = this.#long.maxSize;
  }

  override value_serializedSize(value: Extended<Base, Name, Added>): number {
    return value[this.#name] === undefined
      ? super.value_serializedSize(value)
      : this.#long.value_serializedSize(value);
  }

  override value_serializeToBytes(
    output: ByteViews,
    offset: number,
    value: Extended<Base, Name, Added>,
  ): number {
    return value[this.#name] === undefined
      ? super.value_serializeToBytes(output, offset, value)
      : this.#long.value_serializeToBytes(output, offset, value);
  }

  override value_deserializeFromBytes(
    data: ByteViews,
    start: number,
    end: number,
    reuseBytes?: boolean,
  ): Extended<Base, Name, Added> {
    const { fixedEnd } = this.#long;
    const isLong =
      end - start >= fixedEnd &&
      data.dataView.getUint32(start + (this.variableOffsetsPosition[0] ?? 0), true) === fixedEnd;
    const value = isLong
      ? this.#long.value_deserializeFromBytes(data, start, end, reuseBytes)
      : super.value_deserializeFromBytes(data, start, end, reuseBytes);
    return value as Extended<Base, Name, Added>;
  }
}
