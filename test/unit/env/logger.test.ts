import { t } from '#tap'
import { printWarning } from '../../../src/env/logger.ts'

const IS_PRINTED = {
  '--disable-warning=TimeoutNegativeWarning': true,
  '--disable-warning=SamsaWarning': false,
  '--no-warnings': false,
}

for (const [option, isPrinted] of Object.entries(IS_PRINTED)) {
  t.test(`${option} ${isPrinted ? 'shows' : 'hides'} a printed warning`, async (t) => {
    t.intercept(process, 'env', { value: { NODE_OPTIONS: option } })
    t.intercept(process, 'execArgv', { value: [] })
    const printed = t.capture(process.stderr, 'write').args
    printWarning('No group reads orders')
    t.strictSame(printed(), isPrinted ? [['SamsaWarning: No group reads orders\n']] : [])
  })
}
