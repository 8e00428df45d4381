/** Draws the picture that the simulated model sends. */
import { crc32, deflateSync } from "node:zlib";

const [WIDTH, HEIGHT] = [640, 360];

function colourAt(x: number, y: number): readonly number[] {
  const isShade = y < 150 && Math.hypot(x - 380, y - 150) < 62;
  const isArc = x < 380 && y < 300 && Math.abs(Math.hypot((x - 380) * 1.35, y - 300) - 213) < 6;
  const isFoot = Math.abs(x - 222) < 56 && y > 288 && y <= 300;
  if (isShade || isArc || isFoot) return [58, 52, 46];
  if (y > 300) return [176, 128, 84];
  const light = y >= 150 && Math.abs(x - 380) < 58 + (y - 150) * 0.55 ? 1 - (y - 150) / 260 : 0;
  return [226 + 29 * light, 216 + 20 * light, 200 - 50 * light];
}

function chunk(name: string, data: Uint8Array): Buffer {
  const whole = Buffer.concat([Buffer.alloc(4), Buffer.from(name), data, Buffer.alloc(4)]);
  whole.writeUInt32BE(data.length);
  whole.writeUInt32BE(crc32(whole.subarray(4, -4)), whole.length - 4);
  return whole;
}

/** A PNG. */
export function lampPicture(): Uint8Array {
  const head = Buffer.from([0, 0, WIDTH >> 8, WIDTH, 0, 0, HEIGHT >> 8, HEIGHT, 8, 2, 0, 0, 0]);
  const rows = Array.from({ length: HEIGHT }, (_, y) =>
    Buffer.from([0, ...Array.from({ length: WIDTH }, (_, x) => colourAt(x, y)).flat()]),
  );
  const chunks = [
    chunk("IHDR", head),
    chunk("IDAT", deflateSync(Buffer.concat(rows))),
    chunk("IEND", new Uint8Array()),
  ];
  return Buffer.concat([Buffer.from("89504e470d0a1a0a", "hex"), ...chunks]);
}
