import { gzipSync } from 'node:zlib'
import { t } from '#tap'
import {
  DEFAULT_LIMITS,
  type ReadLimits,
} from '../../../../src/tools/record-io/read/read-limits.ts'
import { recordFile } from '../../../../src/tools/record-io/read/record-file.ts'

async function count(
  name: string,
  content: string | Buffer,
  limits: Partial<ReadLimits>,
): Promise<number> {
  const options = { limits: { ...DEFAULT_LIMITS, ...limits }, advise: JSON.stringify }
  let records = 0
  for await (const chunk of recordFile(content, name, () => 't', options)()) records += chunk.length
  return records
}

t.test('each limit accepts a file within it, and rejects one beyond it', async (t) => {
  const long = 'x'.repeat(600_000)
  const cases: [
    name: string,
    content: string | Buffer,
    limit: keyof ReadLimits,
    enough: number,
    tooLow: number,
    message: RegExp,
  ][] = [
    [
      'a.csv',
      'id,name,city\n1,2,3\n',
      'rowCells',
      3,
      2,
      /line 1: the row exceeds the limit of 2 cells/,
    ],
    [
      'a.csv',
      `id,name\n1,"${long}"\n`,
      'rowLength',
      700_000,
      100,
      /line 2: the row exceeds the limit of 100 characters/,
    ],
    ['a.json', `[{"id":"${long}"}]`, 'rowLength', 700_000, 100, /exceeds 100 characters/],
    ['a.jsonl', `{"id":"${long}"}\n`, 'rowLength', 700_000, 100, /100 characters/],
    ['a.jsonl', `{"id":[${Array(30).fill(1)}]}\n`, 'rowValues', 100, 20, /20 values/],
    [
      'a.jsonl.gz',
      gzipSync('{"id":1}\n'),
      'fileBytes',
      9,
      8,
      /expands to more than the limit.*samsa import has higher limits/,
    ],
  ]
  for (const [name, content, limit, enough, tooLow, message] of cases) {
    t.equal(await count(name, content, { [limit]: enough }), 1, `${name} ${limit}`)
    await t.rejects(count(name, content, { [limit]: tooLow }), { message }, `${name} ${limit}`)
  }
})
