import t from 'tap'
import { rounded } from '../../bench/support/report.js'

t.test('rounding removes only the zeros after the decimal point', async (t) => {
  t.strictSame([99.97, 10, 1.5, 0, 1234.5].map(rounded), ['100', '10', '1.5', '0', '1235'])
})
