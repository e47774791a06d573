import { t } from '#tap'
import { bytesOfText } from '../../../../../src/tools/capture/decode/text-bytes.ts'

/** A size-prefixed ApiVersions v4 request from the client "me": 45 bytes. */
const hex =
  '0000002900120004000000010002' +
  '6d65000d74656120636c69656e7421' +
  '05312e302e30000061626364306530' +
  '66'
const bytes = Buffer.from(hex, 'hex')
const pairs = hex.match(/../g)!
const numbers = [...bytes]
/** Formats 16 bytes per line: the offset, the bytes and an ASCII column. */
const dump = (digits: number, radix: number, row: (part: Buffer, offset: string) => string) =>
  Array.from({ length: 3 }, (_, i) =>
    row(bytes.subarray(16 * i, 16 * i + 16), (16 * i).toString(radix).padStart(digits, '0')),
  ).join('\n')
const characters = (part: Buffer) => part.toString('latin1').replace(/[^ -~]/g, '.')
const spaced = (part: Buffer) => part.toString('hex').match(/../g)!.join(' ')
const xxd = dump(8, 16, (part, offset) => {
  const groups = part
    .toString('hex')
    .match(/.{1,4}/g)!
    .join(' ')
  return `${offset}: ${groups.padEnd(40)} ${characters(part)}`
})

const forms: Readonly<Record<string, string>> = {
  'a stream of digits': hex,
  'upper case': hex.toUpperCase(),
  'lines of digits': hex.match(/.{1,20}/g)!.join('\r\n'),
  'bytes with spaces': pairs.join(' '),
  'words with spaces': hex.match(/.{1,4}/g)!.join(' '),
  'with 0x before it': `0x${hex}`,
  'a C array': `{ ${pairs.map((pair) => `0x${pair}`).join(', ')} };`,
  'with colons, as openssl prints it': pairs.join(':'),
  'escapes, as Wireshark copies them': `"${pairs.map((pair) => `\\x${pair}`).join('')}"`,
  'a Node Buffer': `<Buffer ${pairs.join(' ')}>`,
  'a Node Buffer as JSON': JSON.stringify(bytes),
  'a Java array': `[${[...new Int8Array(bytes)].join(', ')}]`,
  'a Go slice': `[${numbers.join(' ')}]`,
  'Python bytes': `b'${numbers
    .map((n) => (n < 32 ? `\\x${n.toString(16).padStart(2, '0')}` : String.fromCharCode(n)))
    .join('')}'`,
  base64: bytes.toString('base64'),
  'URL-safe base64': bytes.toString('base64url'),
  'base64 in lines': bytes.toString('base64').replace(/(.{20})/g, '$1\n'),
  xxd,
  'xxd with a byte order mark': `\ufeff${xxd}\n`,
  'hexdump -C': `${dump(8, 16, (part, offset) => {
    const halves = `${spaced(part.subarray(0, 8))}  ${spaced(part.subarray(8))}`
    return `${offset}  ${halves.padEnd(48)}  |${characters(part)}|`
  })}\n0000002d`,
  'od -A x -t x1': `${dump(6, 16, (part, offset) => `${offset} ${spaced(part)}`)}\n00002d`,
  'od -t x1': `${dump(7, 8, (part, offset) => `${offset} ${spaced(part)}`)}\n0000055`,
  'Wireshark’s hex dump': dump(4, 16, (part, offset) => `${offset}   ${spaced(part)}`),
  'Wireshark’s hex dump with text': dump(4, 16, (part, offset) => {
    return `${offset}   ${spaced(part).padEnd(47)}   ${characters(part)}`
  }),
  hexdump: `${dump(7, 16, (part, offset) => {
    const words = Buffer.alloc(part.length + (part.length % 2))
    part.copy(words)
    return `${offset} ${words.swap16().toString('hex').match(/.{4}/g)!.join(' ')}`
  })}\n000002d`,
}

for (const [name, text] of Object.entries(forms)) {
  t.test(`parses bytes from text: ${name}`, async (t) => {
    t.equal(bytesOfText(text).toString('hex'), hex)
  })
}

t.test('expands the repeated lines that hexdump omits', async (t) => {
  const text =
    '00000000  00 00 00 00 00 00 00 00  00 00 00 00 00 00 00 00  |................|\n*\n00000030'
  t.equal(bytesOfText(text).length, 48)
})

t.test('explains why invalid text cannot be parsed', async (t) => {
  const parseOrError = (text: string) => {
    try {
      return bytesOfText(text).toString('hex')
    } catch (error) {
      return (error as Error).message
    }
  }
  t.match(parseOrError('  '), /the input is empty/)
  t.match(parseOrError('00000'), /odd number of hexadecimal digits \(5\).*missing/)
  t.match(parseOrError('<Buffer 00 00 00 29 ... 41 more bytes>'), /41 more bytes were omitted/)
  t.match(
    parseOrError('what is this?'),
    /"what is this\?" is not hexadecimal, base64 or a hex dump/,
  )
})

t.test('parses the word formats and offset radixes of od', async (t) => {
  for (const [radix, size, width] of [
    [8, 1, 3],
    [8, 2, 6],
    [8, 4, 11],
    [16, 2, 4],
    [16, 4, 8],
    [16, 8, 16],
  ] as const) {
    const words = (part: Buffer) =>
      Array.from({ length: Math.ceil(part.length / size) }, (_, i) => {
        const word = Buffer.alloc(8)
        part.copy(word, 0, i * size, (i + 1) * size)
        return word.readBigUInt64LE().toString(radix).padStart(width, '0')
      }).join(' ')
    for (const [digits, offsets] of [
      [7, 8],
      [7, 10],
      [6, 16],
    ] as const) {
      const end = bytes.length.toString(offsets).padStart(digits, '0')
      const text = `${dump(digits, offsets, (part, offset) => `${offset} ${words(part)}`)}\n${end}\n`
      t.equal(bytesOfText(text).toString('hex'), hex, text)
    }
  }
  t.equal(bytesOfText(`0000000${' 00'.repeat(16)}\n*\n0000040 01\n0000041`).length, 33)
})

t.test('rejects od formats that it cannot read instead of misreading them', async (t) => {
  for (const text of [
    '0000000   0   0   0  28   0  12\n0000006',
    '0000000     0  7168  3072\n0000006',
    '0000000  \\0  \\0  \\0 034   m   e\n0000006',
    ' 000000 016000 006000 002000 000000 003400 001000 062555\n 003400 071157',
    '0000000 000000 016000\n0000040',
  ]) {
    t.throws(() => bytesOfText(text), /od -t x1/, text)
  }
})
