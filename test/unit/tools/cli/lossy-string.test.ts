import { isUtf8 } from 'node:buffer'
import { t } from '#tap'
import { appendLossyString } from '../../../../src/tools/cli/commands/records/lossy-string.ts'
import { escapeJson } from '../../../../src/tools/cli/terminal/terminal.ts'
import { JsonOutput } from '../../../../src/tools/schema-registry/decoding/json-output.ts'
import { Random } from '../../../support/schema-registry/json/random.ts'
import { randomText, times } from '../../../support/schema-registry/random-scalars.ts'

/** The bytes at which a rule of UTF-8 changes. */
const BOUNDARIES = [...Buffer.from('00227f808f909fa0aebfc0c1c2dfe0e2edeff0f4f5ff', 'hex')]

t.test('any bytes are written as Node decodes them', async (t) => {
  const random = new Random(1)
  const inputs = [
    ...times(20_000, () => Buffer.from(times(random.below(7), () => random.pick(BOUNDARIES)))),
    ...times(500, () => Buffer.from(randomText(random))),
  ]
  const output = new JsonOutput()
  const isWrong = (bytes: Buffer): boolean => {
    output.truncate(0)
    const padded = Buffer.from([0xc2, ...bytes, 0x80])
    const isValid = appendLossyString(output, padded, 1, 1 + bytes.length)
    const expected = Buffer.from(escapeJson(JSON.stringify(bytes.toString())))
    return isValid !== isUtf8(bytes) || !output.equals(expected)
  }
  t.strictSame(inputs.filter(isWrong), [])
})
