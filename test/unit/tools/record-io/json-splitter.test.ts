import * as fc from 'fast-check'
import { t } from '#tap'
import { runToCompletion } from '../../../../src/env/time/scheduler.ts'
import { jsonItems, parseItem } from '../../../../src/tools/record-io/json/json-lines.ts'
import {
  JsonSplitter,
  type SplitDepth,
} from '../../../../src/tools/record-io/json/json-splitter.ts'
import { openContent } from '../../../../src/tools/record-io/read/file-content.ts'
import { type Json, parseJson, parseJsonInSlices, printJson } from '../../../../src/util/json.ts'
import { exceedsValues } from '../../../../src/util/json-size.ts'

const tricky = fc.string({ unit: fc.constantFrom(...'"\\[]{},\n a') })
const values = fc.array(
  fc.oneof(tricky, fc.dictionary(tricky, tricky), fc.jsonValue({ maxDepth: 2 })),
)

t.test('each depth finds the same values at any chunk size', async () => {
  const finds = (list: unknown[], name: string, indent: number, size: number): boolean => {
    const print = (value: unknown): string => JSON.stringify(value, null, indent)
    const texts = [
      list.map(print).join('\r\n'),
      print(list),
      print({ x: [1], [name]: list, y: { [name]: [2] } }),
    ]
    return texts.every((text, depth) => {
      const splitter = new JsonSplitter(depth as SplitDepth)
      const items = []
      for (let at = 0; at < text.length; at += size)
        items.push(...splitter.split(text.slice(at, at + size)))
      const found = [...items, ...splitter.end()].filter(({ field }) => depth < 2 || field === name)
      return print(found.map((item) => JSON.parse(item.text))) === print(list)
    })
  }
  await fc.assert(fc.property(values, tricky, fc.nat(2), fc.integer({ min: 1, max: 40 }), finds))
})

t.test('the rest of a document is validated, with positions in the file', async (t) => {
  const read = async (text: string): Promise<void> => {
    for await (const items of jsonItems(await openContent(text), 'documents', 'a'))
      items.map((item) => parseItem(item))
  }
  await t.resolves(read('{"a":[]}\n{"a":[1]}'))
  for (const [text, message] of [
    ['{"a":[1,\r\n2],"b":x}', /^line 2: expected a value, found 'x' at column 8$/],
    ['{"a":[1],"b":[2, x]}', /^line 1: .* at column 18$/],
    ['{"a":[1],"a":[2]}', /duplicate key "a" at column 10$/],
    ['{"a":[1]}\n{"a":1}', /^line 2: the document has no array/],
    ['{"a":[1,]}', /extra comma/],
    ['{"a":[1', /not closed/],
    ['{"a":[1]', /found the end of the text/],
  ] as const) {
    await t.rejects(read(text), { message }, text)
  }
})

t.test('parsing in slices gives the same values and errors', async () => {
  const outcome = (parse: () => Json): string => {
    try {
      return printJson(parse())
    } catch (error) {
      return (error as Error).message
    }
  }
  const agrees = (list: unknown[], removed: number): boolean => {
    const text = [...JSON.stringify(list)].toSpliced(removed, 1).join('')
    return (
      outcome(() => parseJson(text)) === outcome(() => runToCompletion(parseJsonInSlices(text, {})))
    )
  }
  await fc.assert(fc.property(values, fc.nat(100), agrees))
})

t.test('the contents of strings do not count as values', async (t) => {
  const text = JSON.stringify(['",[{\\', { 'a,': 1 }])
  t.strictSame([exceedsValues(text, 3), exceedsValues(text, 4)], [true, false])
})
