import * as fc from 'fast-check'
import { t } from '#tap'
import { EncodingError, textChunks, textOf, textOrLatin1 } from '../../../src/util/text.ts'

const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le')
const ENCODINGS = [
  (text: string) => Buffer.from(text),
  (text: string) => Buffer.from(`\ufeff${text}`),
  (text: string) => utf16(`\ufeff${text}`),
  (text: string) => utf16(`\ufeff${text}`).swap16(),
]

async function streamed(bytes: Buffer, size: number, encoding?: string): Promise<string> {
  const chunks = [Buffer.alloc(0)]
  for (let at = 0; at < bytes.length; at += size)
    chunks.push(Buffer.from(bytes.subarray(at, at + size)))
  let text = ''
  const decoder = encoding === undefined ? undefined : new TextDecoder(encoding)
  for await (const chunk of textChunks(chunks, decoder)) text += chunk
  return text
}

t.test('a byte order mark selects the encoding, and is removed', async (t) => {
  for (const encode of ENCODINGS) {
    t.equal(textOf(encode('Jürgen\n€')), 'Jürgen\n€')
    t.equal(textOrLatin1(encode('Jürgen\n€')), 'Jürgen\n€')
  }
})

t.test('invalid text is refused, except in a settings file', async (t) => {
  const latin1 = Buffer.from('Jürgen', 'latin1')
  t.throws(
    () => textOf(latin1),
    new EncodingError('line 1 is not valid UTF-8: save the file as UTF-8'),
  )
  t.throws(() => textOf(utf16('\ufeffkey').subarray(0, 7)), /not valid UTF-16LE/)
  await t.rejects(streamed(Buffer.from('é').subarray(0, 1), 2), /not valid UTF-8/)
  t.equal(textOrLatin1(latin1), 'Jürgen')
})

t.test('only the marks that start a line are removed, wherever the chunks end', async (t) => {
  const line = fc.string({ unit: fc.constantFrom('a', 'é', '\u{1f600}', '\ufeff'), maxLength: 4 })
  const property = fc.property(
    fc.array(line.map((text) => `a${text}`)),
    fc.constantFrom('\n', '\r\n', '\r'),
    fc.constantFrom(...ENCODINGS),
    fc.integer({ min: 2, max: 9 }),
    async (lines, end, encode, size) =>
      (await streamed(encode(lines.join(`${end}\ufeff`)), size)) === lines.join(end),
  )
  await t.resolves(fc.assert(property, { seed: 1 }))
})

t.test('a given decoder applies only to text without a mark', async (t) => {
  t.equal(await streamed(Buffer.from('é', 'latin1'), 4, 'latin1'), 'é')
  for (const encode of ENCODINGS.slice(1)) t.equal(await streamed(encode('é'), 4, 'latin1'), 'é')
})
