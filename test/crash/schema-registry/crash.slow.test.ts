// @timeout 600

import { t } from '#tap'
import { crashSchemaLog } from './truncated-log.ts'

/** Tests one in this many crash points. The soak run tests all of them. */
const STRIDE = 97

t.test(`a registry recovers from a crash at one in ${STRIDE} written bytes`, async (t) => {
  const { crashes, failures } = await crashSchemaLog(STRIDE)
  t.strictSame(failures, [])
  t.ok(crashes > 25, `${crashes} crashes`)
})
