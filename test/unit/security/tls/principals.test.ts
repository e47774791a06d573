import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { distinguishedName } from '../../../../src/security/tls/distinguished-name.ts'
import { PrincipalMapping } from '../../../../src/security/tls/principal-mapping.ts'
import { nameOf } from '../../../../src/security/x509/certificate.ts'
import { decode } from '../../../../src/security/x509/der.ts'

/** A line of the golden file: a subject, or a name and rules for it. */
interface Golden {
  readonly der?: string
  readonly name: string
  readonly rules: string
  readonly mapped?: string | null
}

const goldens = readFileSync(join(process.cwd(), 'test/golden/principals.jsonl'), 'utf8')
  .trim()
  .split('\n')
  .map((line): Golden => JSON.parse(line))

t.test('formats distinguished names like Java', async (t) => {
  for (const { der, name } of goldens) {
    if (der === undefined) continue
    t.equal(distinguishedName(decode(Buffer.from(der, 'base64'))), name, der)
  }
})

t.test('applies ssl.principal.mapping.rules like Apache Kafka', async (t) => {
  for (const { der, rules, name, mapped } of goldens) {
    if (der !== undefined) continue
    const map = () => {
      const mapping = new PrincipalMapping(rules)
      mapping.map(name)
      // The next connection of the same client.
      return mapping.map(name)
    }
    const what = `${rules} for ${name}`
    if (typeof mapped === 'string') t.equal(map(), mapped, what)
    else t.throws(map, what)
  }
})

t.test('formats a name with many spaces in linear time', async (t) => {
  // A quadratic search for trailing spaces would take hours, so the test would time out.
  const name = `a${' '.repeat(4_000_000)}b `
  t.ok(distinguishedName(nameOf(name)) === `CN=${name.slice(0, -1)}\\ `)
})
