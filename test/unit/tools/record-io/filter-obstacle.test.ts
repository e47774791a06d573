import { t } from '#tap'
import { obstacleFinder } from '../../../../src/tools/record-io/display/filter-obstacle.ts'
import type { Condition } from '../../../../src/tools/record-io/display/record-filter.ts'
import {
  mergeUntested,
  summarizeUntested,
  untestedWarnings,
} from '../../../../src/tools/record-io/display/untested-records.ts'
import { framed } from '../../../../src/tools/schema-registry/decoding/framing.ts'

const field: Condition = { place: 'json', name: 'id', operator: 'is', text: '1' }
const keyIs = (text: string): Condition => ({ place: 'key', operator: 'is', text })

function obstacleOf(
  conditions: Condition[],
  isMatch = false,
  payload = 'broken',
): string | undefined {
  const record = { key: Buffer.from('k'), value: framed(1, Buffer.from(payload)), headers: [] }
  return obstacleFinder(conditions)(record, { valueProblem: 'truncated' }, isMatch)
}

t.test('undecoded data is an obstacle only if it could change the result', async (t) => {
  t.equal(obstacleOf([field, keyIs('k')]), 'truncated')
  t.equal(obstacleOf([field, keyIs('other')]), undefined)
  t.equal(obstacleOf([{ ...field, place: 'header' }]), undefined)
  t.equal(obstacleOf([{ ...field, operator: 'is not' }], true), 'truncated')
  const text: Condition = { place: 'any', operator: 'is', text: 'x' }
  t.equal(obstacleOf([text]), 'truncated')
  t.equal(obstacleOf([text], true), undefined)
  t.equal(obstacleOf([text], false, 'abc'), undefined, 'eight bytes may be an integer')
})

t.test('the warning lists 20 untested records, and counts the others', async (t) => {
  const page = (partition: number) =>
    summarizeUntested(
      Array.from({ length: 19 }, (_, offset) => ({
        partition,
        offset,
        problem: 'p',
        isMatch: offset === 0,
      })),
    )
  const [warning] = untestedWarnings(mergeUntested(page(0), page(1)), 'command')
  t.match(
    warning,
    /skipped 36 records and accepted 2 records .*, 18; partition 1, offset 0; and 18 more\./,
  )
})
