// The reader's guards are silent for ordinary data, and their errors have the line and advice that works.
import * as fc from 'fast-check'
import { t } from '#tap'
import { parseRules } from '../../../../src/controller/rules/rules-file.ts'
import { topicConfigs } from '../../../../src/metadata/config/topic-configs.ts'
import { streamedText } from '../../../../src/tools/record-io/read/file-content.ts'
import type { RowOptions } from '../../../../src/tools/record-io/read/row-options.ts'
import { textChunks, textOf } from '../../../../src/util/text.ts'
import { startEntryPoints } from '../../../support/entry-points.ts'

const { broker, save, withOptions } = await startEntryPoints(t)
const entryPoints = Object.entries(withOptions)

const csv = (content: string | Buffer, options?: RowOptions) => ({
  suffix: 'csv',
  content,
  options,
})
const clean = (...records: string[]) => ({ records, message: '', advice: [] })
const event = (value: object): string => `null ${JSON.stringify(value)}`
const latin1 = (text: string): Buffer => Buffer.from(text, 'latin1')

t.test('data can contain the name of a column', async (t) => {
  for (const [file, ...records] of [
    [csv('user,role\nbob,user\n', { keyField: 'user' }), 'bob {"user":"bob","role":"user"}'],
    [csv('key,value\nport,80\nkey1,value\nkey,secret\n'), 'port 80', 'key1 value', 'key secret'],
    [csv('key,value\nkey,key\n'), 'key key'],
    [csv('name,type\nname,string\n'), event({ name: 'name', type: 'string' })],
    [
      csv('name,type,label\ntype,text,label'),
      event({ name: 'type', type: 'text', label: 'label' }),
    ],
  ] as const) {
    for (const [name, load] of entryPoints) t.strictSame(await load(file), clean(...records), name)
  }
})

t.test('joined tables with different columns are refused', async (t) => {
  for (const [second, adviceCount] of [
    ['name,id,city', 1],
    ['id,name,town', 1],
    ['id,name,city,age', 0],
  ] as const) {
    const { records, message, advice } = await withOptions.import!(
      csv(`id,name,city\n1,Ada,Oslo\n${second}\n`),
    )
    t.match(message, /line 3 looks like a second header row/)
    t.strictSame([records, advice.length], [[], adviceCount])
  }
})

t.test('the advice for a second header row changes nothing else', async (t) => {
  const content = 'user,"role, main"\nAda, admin\n"role, main", user\n'
  for (const [options, user, role] of [
    [{}, 'user', 'role, main'],
    [{ firstRow: 'header', columns: 'a,b' }, 'a', 'b'],
  ] as const) {
    const expected = clean(
      event({ [user]: 'Ada', [role]: ' admin' }),
      event({ [user]: 'role, main', [role]: ' user' }),
    )
    for (const [name, load] of entryPoints) {
      const { advice } = await load(csv(content, options))
      t.strictSame(await advice[0]!(), expected, name)
    }
  }
})

t.test('skipped header rows are counted, and an option keeps them', async (t) => {
  const content = 'key,value\na,1\nkey,value\nb,2\nkey,value\n'
  for (const [name, load] of entryPoints) {
    const { records, message } = await load(csv(content))
    t.strictSame(records, ['a 1', 'b 2'], name)
    t.match(message, /Skipped 2 rows that repeat the header row.*only-header/, name)
    const kept = await load(csv(content, { firstRow: 'only-header' }))
    t.strictSame(kept, clean('a 1', 'key value', 'b 2', 'key value'), name)
  }
})

t.test('one record whose value has a list is read as two are', async (t) => {
  const value = { items: [{ a: 1 }] }
  const load = (content: string) => withOptions.import!({ suffix: 'txt', content })
  for (const row of [{ value }, { topic: 't', Value: value, timestamp: Date.now() }]) {
    const line = `${JSON.stringify(row)}\n`
    t.strictSame(await load(line), clean(event(value)))
    t.strictSame(await load(line + line), clean(event(value), event(value)))
  }
  t.match((await load('{"count":1,"value":[{"a":1}]}')).message, /a list of objects/)
})

t.test('an encoding error has the line and the advice', async (t) => {
  const problem = /line 50001 is not valid UTF-8: save the file as UTF-8/
  const content = latin1(`city\n${'Oslo\n'.repeat(49_999)}K\xf6ln\n`)
  for (const [name, load] of entryPoints) t.match((await load(csv(content))).message, problem, name)
  const seed = save('seed.yaml', latin1('topics: {}\n# f\xfcr alle\n'))
  await t.rejects(broker.seed(seed), /seed.yaml: line 2 is not valid UTF-8: save the file as UTF-8/)
})

t.test('the line of an encoding error does not depend on the chunks', async () => {
  const property = fc.property(
    fc.array(fc.constantFrom('a', 'é€', '\u{1f600}', '\ufffd')),
    fc.constantFrom('\n', '\r\n', '\r'),
    fc.constantFrom('\xf6', '\x80', '\xe9', '\xef\xbf'),
    fc.boolean(),
    fc.integer({ min: 2, max: 20 }),
    async (lines, end, invalid, isLast, size) => {
      const valid = Buffer.from(lines.map((line) => line + end).join(''))
      const bytes = Buffer.concat([valid, latin1(isLast ? invalid : `${invalid}${end}a${end}`)])
      const chunks: Buffer[] = []
      for (let at = 0; at < bytes.length; at += size) chunks.push(bytes.subarray(at, at + size))
      const messageOf = async (read: () => unknown): Promise<string> => {
        try {
          return String(await read())
        } catch (error) {
          return (error as Error).message
        }
      }
      const messages = [
        await messageOf(() => textOf(bytes)),
        await messageOf(() => joined(textChunks(chunks))),
      ]
      return messages.every((message) => message.startsWith(`line ${lines.length + 1} is not`))
    },
  )
  await fc.assert(property, { seed: 1, numRuns: 1000 })
})

async function joined(texts: AsyncIterable<string>): Promise<string> {
  let all = ''
  for await (const text of texts) all += text
  return all
}

t.test('a rules file can have a comment in Latin-1', async (t) => {
  const { configs } = parseRules(
    latin1('# f\xfcr alle\nconfigs: { flush.ms: { max: 5 } }'),
    topicConfigs,
  )
  t.equal(configs!.get('flush.ms')!.max, 5n)
})

t.test('a pipe can split a byte order mark, and a short line does not wait', async (t) => {
  async function* pipe(...reads: string[]): AsyncGenerator<Buffer> {
    yield* reads.map(latin1)
    throw new Error('read beyond the first line')
  }
  for (const reads of [['\xff', '\xfea\0\n\0'], ['\xfe', '\xff', '\0a\0\n'], ['a\n']])
    t.equal((await streamedText(pipe(...reads), undefined).next()).value, 'a\n')
})

t.test('spaces after the delimiters are kept below a header without them', async (t) => {
  const load = withOptions.import!
  t.strictSame(await load(csv('1, a', { columns: 'id,x' })), clean(event({ id: '1', x: 'a' })))
  t.strictSame(await load(csv('id,x\n1, a')), clean(event({ id: '1', x: ' a' })))
})

t.test('a damaged table is refused with its repair', async (t) => {
  for (const [content, problem] of [
    ['id,text\n1,"say \\"hi\\""\n', /line 2: a backslash .* replace each \\" in the file with ""/],
    ['id,name\n1,Adaid,name\n2,Bo\n', /line 2 ends with the header row. Join files with awk 1/],
  ] as const)
    t.match(await withOptions.import!(csv(content)), { message: problem, records: { length: 0 } })
  const path = await withOptions.import!(csv('id,path\n1,"C:\\"\n'))
  t.strictSame(path, clean(event({ id: '1', path: 'C:\\' })))
})
