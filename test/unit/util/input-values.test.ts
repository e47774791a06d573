import { t } from '#tap'
import {
  parseFraction,
  parseInteger,
  parseMilliseconds,
  parseOptionalInteger,
  parsePartitions,
} from '../../../src/util/input-values.ts'

t.test('parses lists and ranges of partitions', async (t) => {
  t.strictSame(parsePartitions('P', '2 '), [2])
  t.strictSame(parsePartitions('P', ' 0-2, 5 7,2'), [0, 1, 2, 5, 7])
  t.strictSame(parsePartitions('P', '0 - 1, 3- 4'), [0, 1, 3, 4])
  for (const text of ['', '0 -1', '0 -', '2,', '1,,2', '-1', '2-0', '0-99999999', '1.5', 'all'])
    t.throws(() => parsePartitions('P', text), /^P .*: expected/, text)
})

t.test('parses integers within their range', async (t) => {
  t.equal(parseInteger('N', ' 7 '), 7)
  t.equal(parseInteger('N', '-1', { min: -1 }), -1)
  t.equal(parseOptionalInteger('N', ' '), undefined)
  for (const text of ['', '-1', '-0', '1e3', '0x10', '9007199254740993'])
    t.throws(() => parseInteger('N', text), /expected a non-negative integer/, text)
  t.throws(() => parseInteger('N', '0', { min: 1 }), {
    message: 'N 0: expected an integer of at least 1',
  })
  t.throws(() => parseInteger('N', '9', { max: 5 }), {
    message: 'N 9: expected a non-negative integer of at most 5',
  })
})

t.test('parses fractions and durations', async (t) => {
  t.equal(parseFraction('Loss', '0.5 '), 0.5)
  for (const text of ['', '0,5', '50%', '2', '-0.1'])
    t.throws(() => parseFraction('Loss', text), /from 0 to 1/, text)
  t.strictSame(
    ['500', '1.5s ', '1h'].map((text) => parseMilliseconds('Delay', text)),
    [500, 1500, 3_600_000],
  )
  t.throws(() => parseMilliseconds('Delay', 'soon'), /Delay soon: expected milliseconds/)
})
