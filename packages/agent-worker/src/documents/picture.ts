/** Makes pictures that every provider takes: upright, PNG or JPEG, and not too large. */
import type { Sharp } from "sharp";
import { CONVERSION, type Converted, isHeic, type Picture } from "../files/conversion.ts";
import { Unreadable } from "./unreadable.ts";

const { sideMax, picturesMax } = CONVERSION;
/** If a picture is so much higher than wide, its text would be too small after scaling. */
const HEIGHT_RATIO_MAX = 3;
/** A PNG keeps the letters of a screenshot sharp. A larger one is rather a photo. */
const PNG_BYTES_MAX = 1024 * 1024;
export const PIXELS_MAX = 250e6;

async function encodePicture(picture: Sharp, isPhoto: boolean): Promise<Picture> {
  const png = isPhoto ? undefined : await picture.clone().png().toBuffer();
  if (png !== undefined && png.length <= PNG_BYTES_MAX)
    return { type: "image/png", base64: png.toString("base64") };
  const jpeg = await picture.flatten({ background: "white" }).jpeg({ quality: 80 }).toBuffer();
  return { type: "image/jpeg", base64: jpeg.toString("base64") };
}

const scaleDown = (picture: Sharp, height: number = sideMax): Sharp =>
  picture.resize({ width: sideMax, height, fit: "inside", withoutEnlargement: true });

/** Returns one picture, or several for a multi-page TIFF or a very tall picture. */
export async function convertToPictures(bytes: Uint8Array): Promise<Converted> {
  const { default: sharp } = await import("sharp");
  if (isHeic(bytes)) {
    const { width, height, data } = await (await import("heic-decode")).default({ buffer: bytes });
    return {
      kind: "pictures",
      pictures: [
        await encodePicture(scaleDown(sharp(data, { raw: { width, height, channels: 4 } })), true),
      ],
    };
  }
  // Cameras write files that are a little off, and viewers show them.
  const openPage = (n: number): Sharp =>
    sharp(bytes, { page: n, autoOrient: true, failOn: "error", limitInputPixels: false });
  const { format, pages = 1, autoOrient: size } = await openPage(0).metadata();
  if (size.width * size.height > PIXELS_MAX)
    throw new Unreadable(`it has more than ${PIXELS_MAX / 1e6} million pixels`);
  const isPhoto = format === "jpeg";
  const pictures: Picture[] = [];
  if (format === "tiff" && pages > 1) {
    for (let n = 0; n < Math.min(pages, picturesMax); n++)
      pictures.push(await encodePicture(scaleDown(openPage(n)), isPhoto));
    return {
      kind: "pictures",
      pictures,
      note: `The file has ${pages} pages. These are the first ${pictures.length}.`,
    };
  }
  if (size.height <= Math.max(sideMax, size.width * HEIGHT_RATIO_MAX))
    return { kind: "pictures", pictures: [await encodePicture(scaleDown(openPage(0)), isPhoto)] };
  const { data, info } = await scaleDown(openPage(0), sideMax * picturesMax)
    .raw()
    .toBuffer({ resolveWithObject: true });
  const { width, height, channels } = info;
  for (let top = 0; top < height; top += sideMax) {
    const piece = sharp(data, { raw: { width, height, channels } }).extract({
      left: 0,
      top,
      width,
      height: Math.min(sideMax, height - top),
    });
    pictures.push(await encodePicture(piece, isPhoto));
  }
  return {
    kind: "pictures",
    pictures,
    note: `This long picture is cut into ${pictures.length} pieces, from top to bottom.`,
  };
}
