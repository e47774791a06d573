import t from 'tap'
import { cutSchemas } from './truncated-log.js'

/** The soak goes through all of them. */
const ONE_OF = 97

t.test(`a registry recovers from a crash at one in ${ONE_OF} written bytes`, async (t) => {
  const { crashes, failures } = await cutSchemas(ONE_OF)
  t.strictSame(failures, [])
  t.ok(crashes > 25, `${crashes} crashes`)
})
