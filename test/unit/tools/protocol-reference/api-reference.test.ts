import { readdirSync, readFileSync } from 'node:fs'
import { t } from '#tap'
import { ApiKey, type ApiName } from '../../../../src/protocol/api-keys.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { includes } from '../../../../src/protocol/codec/index.ts'
import { errorName } from '../../../../src/protocol/errors.ts'
import { apiTexts } from '../../../../src/tools/protocol-reference/apis.ts'
import { fieldPaths, keyOf } from '../../../../src/tools/protocol-reference/fields.ts'
import { apiReference } from '../../../../src/tools/protocol-reference/index.ts'

for (const { name, request, response } of apis.values()) {
  t.test(`${name}: every version and field is documented, with no unused text`, async (t) => {
    const reference = await apiReference(name)
    t.not(reference.between, '')
    t.not(reference.purpose, '')
    const known = Object.keys(reference.versions).map(Number)
    for (let version = 0; version <= request.versions.max; version++) {
      const isSupported = includes(request.versions, version) || includes(request.legacy, version)
      t.equal(known.includes(version), isSupported, `version ${version}`)
    }
    t.ok(known.every((version) => version <= request.versions.max))

    const texts = apiTexts[name]!
    for (const side of ['request', 'response'] as const) {
      const { fields } = side === 'request' ? request : response
      const undocumented = Object.entries(reference[side].fields).filter(([, text]) => text === '')
      t.strictSame(undocumented, [], `fields of the ${side} without a text`)
      const used = new Set(fieldPaths(fields).map((path) => keyOf(texts[side], path)))
      const inherited = fieldPaths(fields).filter(
        (path) => path.includes('.') && Object.hasOwn(fields, keyOf(texts[side], path) ?? ''),
      )
      t.strictSame(inherited, [], `nested fields of the ${side} with the text of a top-level field`)
      const unused = Object.keys(texts[side]).filter((key) => !used.has(key))
      t.strictSame(unused, [], `texts without a field in the ${side}`)
    }
  })
}

t.test('an API without versions has no reference', async (t) => {
  await t.rejects(apiReference('StopReplica'), RangeError)
})

/** Errors that any API can return, which the reference does not list per API. */
const GENERAL = ['UNKNOWN_SERVER_ERROR', 'INVALID_REQUEST', 'UNSUPPORTED_VERSION']

t.test('an API lists the errors that Apache Kafka has returned for it', async (t) => {
  const recordings = 'test/oracle/recordings'
  const errorsByApi = new Map<string, Set<string>>()
  for (const file of readdirSync(recordings)) {
    const entries: unknown = JSON.parse(readFileSync(`${recordings}/${file}`, 'utf8'))
    if (!Array.isArray(entries)) continue
    for (const { label, response } of entries) {
      const api = /(\w+) v\d+/.exec(label ?? '')?.[1]
      if (api === undefined || !(api in ApiKey)) continue
      const codes = JSON.stringify(response).matchAll(/[eE]rrorCode":(-?\d+)/g)
      const errors = errorsByApi.get(api) ?? new Set()
      for (const [, code] of codes) errors.add(errorName(Number(code)))
      errorsByApi.set(api, errors)
    }
  }
  t.ok(errorsByApi.size > 50)
  for (const [name, errors] of errorsByApi) {
    const reference = await apiReference(name as ApiName)
    const named = ['NONE', ...GENERAL, ...reference.errors]
    t.strictSame([...errors].filter((error) => !named.includes(error)).sort(), [], name)
  }
})
