// Quantiles of Student's t distribution. For whole degrees of freedom, its distribution function is a finite sum in the
// angle atan(t / √degrees). Pure.

const BISECTIONS = 60;

/** The probability that |T| is below √degrees × tan(angle). */
function centralShare(angle: number, degrees: number): number {
  const isOdd = degrees % 2 === 1;
  let [sum, term] = [0, isOdd ? Math.cos(angle) : 1];
  for (let power = degrees % 2; power <= degrees - 2; power += 2) {
    sum += term;
    term *= (Math.cos(angle) ** 2 * (power + 1)) / (power + 2);
  }
  return isOdd ? (2 / Math.PI) * (angle + Math.sin(angle) * sum) : Math.sin(angle) * sum;
}

/** The value that T exceeds with probability `risk`, which is below one half. */
export function studentT(risk: number, degrees: number): number {
  let [low, high] = [0, Math.PI / 2];
  for (let turn = 0; turn < BISECTIONS; turn++) {
    const middle = (low + high) / 2;
    if (centralShare(middle, degrees) < 1 - 2 * risk) low = middle;
    else high = middle;
  }
  return Math.sqrt(degrees) * Math.tan(low);
}
