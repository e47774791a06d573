const namesOf = (fields: number): readonly string[] =>
  Array.from({ length: fields }, (_, n) => `a_field_with_the_number_${n}`)

/** An Avro record with optional fields. `version` distinguishes otherwise identical schemas. */
export const avroRecord = (fields: number, name = 'Order', version = 0): string =>
  JSON.stringify({
    ...{ type: 'record', name, namespace: 'com.example', doc: `version ${version}` },
    fields: namesOf(fields).map((each) => ({
      ...{ name: each, type: ['null', 'string'], default: null, doc: 'what it says' },
    })),
  })

export const jsonObject = (fields: number): string => {
  const property = { type: 'string', description: 'what it says', maxLength: 100 }
  const properties = Object.fromEntries(namesOf(fields).map((name) => [name, property]))
  return JSON.stringify({ type: 'object', additionalProperties: false, properties })
}

export const protobufMessage = (fields: number): string => {
  const lines = namesOf(fields).map((name, at) => `  string ${name} = ${at + 1};`)
  return `syntax = "proto3";\npackage com.example;\nmessage Order {\n${lines.join('\n')}\n}\n`
}
