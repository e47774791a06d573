// The scripts provoke errors that need state, ACLs or settings. Each must have a reason.
// @timeout 900

import { inspect } from 'node:util'
import { t } from '#tap'
import { unexplainedErrors } from '../support/unexplained-errors.ts'
import { scripts } from './scripts/index.ts'
import { runOnSamsa } from './support/brokers.ts'
import { expectWarningsOf } from './support/recording-tests.ts'

for (const script of scripts.filter(({ isForController }) => !isForController)) {
  t.test(`${script.name}: every error has a reason`, async (t) => {
    expectWarningsOf(t, script)
    const unexplained = new Map<string, string>()
    await runOnSamsa(script, ({ journal }) =>
      journal.listen((entry) => {
        for (const error of unexplainedErrors(entry)) {
          const request = `v${entry.version} ${inspect(entry.request, { depth: 5, breakLength: Infinity, compact: true })}`
          unexplained.getOrInsert(`${entry.api} ${error}`, request.slice(0, 400))
        }
      }),
    )
    t.strictSame([...unexplained], [])
  })
}
