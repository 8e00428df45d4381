/** Small documents, with only the parts that have text. */
import { strToU8, zipSync } from "fflate";

export const zip = (parts: Readonly<Record<string, string>>): Buffer =>
  Buffer.from(
    zipSync(Object.fromEntries(Object.entries(parts).map(([path, xml]) => [path, strToU8(xml)]))),
  );

/** The same archive, whose first part claims this size. */
export function claiming(archive: Buffer, bytes: number): Buffer {
  const copy = Buffer.from(archive);
  copy.writeUInt32LE(bytes, copy.indexOf("PK\x01\x02") + 24);
  return copy;
}

export const paragraph = (text: string): string => `<w:p><w:r><w:t>${text}</w:t></w:r></w:p>`;
export const links = (targets: readonly string[], type: string): string => {
  const about = `Type="http://schemas.openxmlformats.org/officeDocument/2006/relationships/${type}"`;
  return `<Relationships>${targets.map((target, i) => `<Relationship Id="r${i}" ${about} Target="${target}"/>`).join("")}</Relationships>`;
};

/** The relationships of an archive, which lead to its main part. */
export const mainPart = (path: string): Readonly<Record<string, string>> => ({
  "_rels/.rels": links([path], "officeDocument"),
});

export const docx = (body: string): Buffer =>
  zip({
    ...mainPart("word/document.xml"),
    "word/document.xml": `<w:document><w:body>${body}</w:body></w:document>`,
  });

/** The parts are numbered against the order of the slides. */
export function pptx(slides: readonly string[]): Buffer {
  const paths = slides.map((_, i) => `slides/slide${slides.length - i}.xml`);
  return zip({
    ...mainPart("ppt/presentation.xml"),
    "ppt/presentation.xml": `<p:presentation>${slides.map((_, i) => `<p:sldId r:id="r${i}"/>`).join("")}</p:presentation>`,
    "ppt/_rels/presentation.xml.rels": links(paths, "slide"),
    ...Object.fromEntries(
      slides.map((text, i) => [
        `ppt/${paths[i]}`,
        `<p:sld><a:p><a:r><a:t>${text}</a:t></a:r></a:p></p:sld>`,
      ]),
    ),
  });
}

/** A number in a list is a day, as Excel counts it. */
export function xlsx(
  sheets: Readonly<Record<string, readonly (readonly (string | number | [number])[])[]>>,
): Buffer {
  const cell = (value: string | number | [number], at: string): string => {
    if (typeof value !== "string")
      return `<c r="${at}" s="${Number(Array.isArray(value))}"><v>${value}</v></c>`;
    if (value.startsWith("=")) return `<c r="${at}"><f>${value.slice(1)}</f><v/></c>`;
    return value.startsWith("#")
      ? `<c r="${at}" t="e"><v>${value}</v></c>`
      : `<c r="${at}" t="inlineStr"><is><t>${value}</t></is></c>`;
  };
  const all = Object.entries(sheets).map(([name, rows], i) => {
    const xml = rows.map(
      (row, y) =>
        `<row r="${y + 1}">${row.map((value, x) => cell(value, `${"ABCDEF"[x]}${y + 1}`)).join("")}</row>`,
    );
    return {
      name,
      path: `worksheets/sheet${i + 1}.xml`,
      xml: `<worksheet><sheetData>${xml.join("")}</sheetData></worksheet>`,
    };
  });
  const styles =
    '<Relationship Id="s" Type="http://schemas.openxmlformats.org/officeDocument/2006/relationships/styles" Target="styles.xml"/>';
  return zip({
    ...mainPart("xl/workbook.xml"),
    "xl/workbook.xml": `<workbook><sheets>${all.map(({ name }, i) => `<sheet name="${name}" sheetId="${i + 1}" r:id="r${i}"/>`).join("")}</sheets></workbook>`,
    "xl/_rels/workbook.xml.rels": links(
      all.map(({ path }) => path),
      "worksheet",
    ).replace("</R", `${styles}</R`),
    "xl/styles.xml":
      '<styleSheet><cellXfs><xf numFmtId="0"/><xf numFmtId="14"/></cellXfs></styleSheet>',
    ...Object.fromEntries(all.map(({ path, xml }) => [`xl/${path}`, xml])),
  });
}

/** Readers rebuild the table of objects that it lacks. */
export function pdf(text: string): Buffer {
  const stream = `BT /F1 12 Tf 20 100 Td (${text}) Tj ET`;
  const objects = [
    "<</Type/Catalog/Pages 2 0 R>>",
    "<</Type/Pages/Kids[3 0 R]/Count 1>>",
    "<</Type/Page/Parent 2 0 R/MediaBox[0 0 600 200]/Contents 4 0 R/Resources<</Font<</F1 5 0 R>>>>>>",
    `<</Length ${stream.length}>>\nstream\n${stream}\nendstream`,
    "<</Type/Font/Subtype/Type1/BaseFont/Helvetica>>",
  ];
  return Buffer.from(
    `%PDF-1.4\n${objects.map((one, i) => `${i + 1} 0 obj\n${one}\nendobj\n`).join("")}trailer\n<</Root 1 0 R>>\n%%EOF`,
  );
}
