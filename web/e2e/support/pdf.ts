import '../../src/plant/job/pdfPolyfills';

/** A landscape page with a scanned red square in its centre, and a Chinese title in a font that is not embedded. */
export function drawingPdf(): Buffer {
  const title = Buffer.from('法兰盘', 'utf16le').swap16().toString('hex');
  const content = `20 20 802 555 re S BT /F1 48 Tf 60 480 Td <${title}> Tj ET 1 0 0 rg 100 0 0 100 371 247 cm /Scan Do`;
  const font = '/Type /Font /BaseFont /STSong-Light';
  const mask = '/Subtype /Image /Width 8 /Height 8 /ImageMask true /Decode [1 0]';
  const fax = '/Filter [/ASCIIHexDecode /CCITTFaxDecode] /DecodeParms [null << /K -1 /Columns 8 /Rows 8 >>]';
  const objects = [
    '<< /Type /Catalog /Pages 2 0 R >>',
    '<< /Type /Pages /Kids [3 0 R] /Count 1 >>',
    '<< /Type /Page /Parent 2 0 R /MediaBox [0 0 842 595] /Contents 4 0 R /Resources << /Font << /F1 5 0 R >> /XObject << /Scan 8 0 R >> >> >>',
    `<< /Length ${content.length} >>\nstream\n${content}\nendstream`,
    `<< ${font} /Subtype /Type0 /Encoding /UniGB-UCS2-H /DescendantFonts [6 0 R] >>`,
    `<< ${font} /Subtype /CIDFontType0 /FontDescriptor 7 0 R /CIDSystemInfo << /Registry (Adobe) /Ordering (GB1) /Supplement 2 >> >>`,
    '<< /Type /FontDescriptor /FontName /STSong-Light /Flags 6 /FontBBox [0 -200 1000 900] /ItalicAngle 0 >>',
    `<< ${mask} ${fax} /Length 9 >>\nstream\nFF001001>\nendstream`,
  ];
  let [file, table] = ['%PDF-1.4\n', '0000000000 65535 f \n'];
  for (const [index, object] of objects.entries()) {
    table += `${`${file.length}`.padStart(10, '0')} 00000 n \n`;
    file += `${index + 1} 0 obj\n${object}\nendobj\n`;
  }
  const size = objects.length + 1;
  const trailer = `trailer\n<< /Size ${size} /Root 1 0 R >>\nstartxref\n${file.length}\n%%EOF\n`;
  return Buffer.from(`${file}xref\n0 ${size}\n${table}${trailer}`);
}

/** The text of each page of a PDF, without white space. */
export async function pageTexts(pdf: Buffer): Promise<string[]> {
  const { getDocument } = await import('pdfjs-dist/legacy/build/pdf.mjs');
  const task = getDocument({ data: new Uint8Array(pdf) });
  const document = await task.promise;
  const texts: string[] = [];
  for (let number = 1; number <= document.numPages; number++) {
    const { items } = await (await document.getPage(number)).getTextContent();
    texts.push(items.map((item) => ('str' in item ? item.str.replace(/\s/g, '') : '')).join(''));
  }
  await task.destroy();
  return texts;
}
