import { t } from '#tap'
import { json } from '../../../../../src/tools/schema-registry/json/index.ts'
import { parseJson } from '../../../../../src/util/json.ts'

for (const keyword of ['oneOf', 'anyOf']) {
  t.test(`a failed ${keyword} reports its closest branch`, async (t) => {
    const size = { anyOf: [{ type: 'null' }, { minimum: 1 }] }
    const branches = [
      { type: 'string' },
      { properties: { kind: { const: 'a' } }, required: ['name'] },
      { properties: { kind: { const: 'b' }, size }, required: ['size'] },
    ]
    const validator = json.validator({
      schema: JSON.stringify({ [keyword]: branches }),
      references: [],
    })
    const check = (value: object) => () => validator.validate(parseJson(JSON.stringify(value)))
    t.doesNotThrow(check({ kind: 'b', size: 1 }))
    t.throws(check({ kind: 'b' }), /"b"} matches none.*closest one, .* must have the property size/)
    t.throws(
      check({ kind: 'b', size: 0, name: 'x'.repeat(200) }),
      /x… matches none.*closest one, 0 violates the minimum of 1 \(at \/size\)$/,
    )
  })
}
