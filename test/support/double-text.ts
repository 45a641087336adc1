/** The text that Redis gives a double, computed with bigints. It differs from `String` in notation and in digits. */

export function doubleText(x: number): string {
  if (x < 0) return `-${doubleText(-x)}`;
  if (x === Infinity) return 'inf';
  if (Number.isInteger(x) && x <= 2 ** 62) return `${BigInt(x)}`;
  // Short binary fractions are common in tests, and need no search.
  if (x < 1e6 && Number.isInteger(x * 16)) return `${x}`;
  const [digits, power] = grisu2(x);
  const exponent = digits.length + power - 1;
  if (power >= 0 && power < 8) return digits + '0'.repeat(power);
  if (power < 0 && (power > -7 || Math.abs(exponent) < 4)) {
    const padded = digits.padStart(1 - power, '0');
    return `${padded.slice(0, power)}.${padded.slice(power)}`;
  }
  return `${digits.replace(/^.(?=.)/, '$&.')}e${exponent < 0 ? '' : '+'}${exponent}`;
}

/** Returns [m, e] with x = m * 2^e, for a positive x. */
export function binaryParts(x: number): [mantissa: bigint, exponent: number] {
  const [bits = 0n] = new BigUint64Array(Float64Array.of(x).buffer);
  const biased = Number(bits >> 52n);
  return biased === 0 ? [bits, -1074] : [BigInt.asUintN(52, bits) + 2n ** 52n, biased - 1075];
}

/** The shortest digits between the double's neighbours, as far as products of 64 bits can tell. */
function grisu2(x: number): [digits: string, power: number] {
  const [mantissa, exponent] = binaryParts(x);
  const shift = 64 - mantissa.toString(2).length;
  const binaryPower = (power: number) => Math.floor(power * Math.log2(10)) - 63;
  const point = (power: number) => shift - exponent - binaryPower(power) - 64;
  let scaling = ((Math.trunc((shift - exponent - 87) * Math.log10(2)) + 4) & ~7) - 4;
  while (point(scaling) > 60) scaling += 8;
  const factor = (((10n ** BigInt(scaling + 400)) << BigInt(1 - binaryPower(scaling))) / 10n ** 400n + 1n) / 2n;
  const scaled = (quarters: bigint) => (((4n * mantissa + quarters) << BigInt(shift - 2)) * factor + 2n ** 63n) >> 64n;
  const low = (scaled(mantissa === 2n ** 52n ? -1n : -2n) + 1n) * 10n ** 30n;
  const [value, high] = [scaled(0n) * 10n ** 30n, (scaled(2n) - 1n) * 10n ** 30n];
  for (let power = 10; ; power--) {
    const unit = (10n ** BigInt(power + 30)) << BigInt(point(scaling));
    let digits = high / unit;
    if (digits * unit < low + (power < 0 ? 1n : 0n)) continue;
    while (2n * (digits * unit - value) > unit && (digits - 1n) * unit >= low) digits--;
    return [`${digits}`, power - scaling];
  }
}
