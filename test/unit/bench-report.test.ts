import { t } from '#tap'
import { Report, rounded } from '../../bench/support/report.ts'

t.test('rounding removes only the zeros after the decimal point', async (t) => {
  t.strictSame([99.97, 10, 1.5, 0, 1234.5].map(rounded), ['100', '10', '1.5', '0', '1235'])
})

t.test('a table has medians, ranges and ratios, and leaves a missing figure empty', async (t) => {
  t.capture(console, 'log')
  const report = new Report()
  for (const start of [30, 10, 20]) report.add('samsa', { start, stop: 1, hidden: 1 })
  report.add('Kafka', { start: 80 })
  report.add('mock', { stop: 2 })
  t.strictSame(report.table({ peers: ['Kafka'], rows: /^st/ }).split('\n'), [
    '|  | samsa | Kafka | mock | ratio to Kafka |',
    '| --- | ---: | ---: | ---: | ---: |',
    '| start | 20 (10–30) | 80 |  | 0.25 |',
    '| stop | 1 (1–1) |  | 2 |  |',
  ])
})
