import { Readable } from 'node:stream'
import { t } from '#tap'
import { inputLines } from '../../../../../src/tools/cli/terminal/input-lines.ts'

async function linesOf(chunks: Iterable<Buffer>, maxLineBytes?: number): Promise<string[]> {
  const lines: string[] = []
  for await (const batch of inputLines(Readable.from(chunks), maxLineBytes)) {
    lines.push(...batch.map((line) => line.toString('latin1')))
  }
  return lines
}

t.test('lines keep their bytes, wherever the chunks end', async (t) => {
  const separators = 'x\xe2\x80\xa8y\xe2\x80\xa9z\xc2\x85'
  const input = Buffer.from(`\xef\xbb\xbfa\r\n\n${separators}\r\r\n\xff\0\xc3\nlast`, 'latin1')
  const expected = ['\xef\xbb\xbfa', '', separators, '', '\xff\0\xc3', 'last']
  for (let at = 0; at <= input.length; at++) {
    t.strictSame(await linesOf([input.subarray(0, at), input.subarray(at)]), expected)
  }
  t.strictSame(await linesOf([Buffer.from('a\n')]), ['a'])
  t.strictSame(await linesOf([]), [])
})

t.test('an endless line is rejected', async (t) => {
  const chunks = [Buffer.from('a\n'), Buffer.alloc(101)]
  await t.rejects(linesOf(chunks, 100), /line 2 exceeds the limit of 100 /)
  t.equal((await linesOf(chunks, 101)).length, 2)
})

t.test('a line that ends with CR does not wait for more input', async (t) => {
  const events: string[] = []
  async function* input(): AsyncGenerator<Buffer> {
    for (const text of ['a\r', 'b\r', '', '\n', '\nc\r']) {
      yield Buffer.from(text)
      events.push('read')
    }
  }
  for await (const lines of inputLines(input())) events.push(...lines.map(String))
  t.strictSame(events, ['a', 'read', 'b', 'read', 'read', 'read', '', 'c', 'read'])
})
