// The sum of counts. Pure.

export const total = (values: readonly number[]): number =>
  values.reduce((sum, value) => sum + value, 0);
