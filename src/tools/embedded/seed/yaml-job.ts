import type { Job } from '../../../env/threads/executor.ts'
import { isArray, isObject, type Json, printJson } from '../../../util/json.ts'
import { YamlScalar } from '../../record-io/values/exact-records.ts'
import { parseYaml } from './seed-yaml.ts'

type Path = readonly (string | number)[]

/** A {@link YamlScalar}, which JSON text cannot express, and its place in the document. */
export interface PlacedScalar {
  readonly path: Path
  readonly text: string
  readonly written: string
}

export interface ConvertedYaml {
  readonly jsonText: string
  readonly scalars: readonly PlacedScalar[]
  readonly warnings: readonly string[]
}

/** Converts a YAML seed to JSON text, which the broker can parse in slices. */
export const yamlJob: Job<{ readonly text: string }, ConvertedYaml> = {
  name: 'yaml-seed',
  run: async ({ text }) => {
    const { json, warnings } = await parseYaml(text)
    return { jsonText: printJson(json), scalars: [...scalarsIn(json, [])], warnings }
  },
}

function* scalarsIn(json: Json, path: Path): Generator<PlacedScalar> {
  if (json instanceof YamlScalar) yield { path, text: json.text, written: json.written }
  if (!isArray(json) && !isObject(json)) return
  for (const [step, member] of json.entries()) yield* scalarsIn(member, [...path, step])
}
