import { printJson } from '../../../util/json.ts'
import { agesOf, type Finding } from '../format.ts'
import type { Problem, ProblemType } from './incompatibility.ts'
import type { Schema } from './schema.ts'
import { targetOf } from './writer-constraints.ts'

/** Maximum length of a keyword's value in a sentence. */
const MAX_SHOWN = 80

/** The problems that concern only properties or items that the writer's schema does not declare. */
const UNDECLARED = /_ADDED_(TO_OPEN|NOT_COVERED)|^ADDITIONAL_/

export interface JsonProblems {
  /** The problems under the registry's rules. */
  readonly lenient: readonly Problem[]
  /** The problems of a validator that applies no defaults. */
  readonly exact: readonly Problem[]
}

/** Describes which records of `writer` a consumer rejects if it validates them with `reader`. */
export function explainProblems(
  { lenient, exact }: JsonProblems,
  schemas: Readonly<Record<'reader' | 'writer', Schema>>,
  isReaderNew: boolean,
): Finding[] {
  const explanation = new Explanation(schemas, isReaderNew)
  const known = new Set(lenient.map(({ path }) => path))
  const defaults = exact.filter(({ type, path }) => isRequirement(type) && !known.has(path))
  return [
    ...lenient.map((problem) => explanation.of(problem)),
    ...defaults.map((problem) => explanation.ofDefault(problem)),
  ]
}

const isRequirement = (type: ProblemType): boolean => type.startsWith('REQUIRED_')

/** A place in a schema. */
interface Place {
  /** The path in the data, as in `items[].price`. */
  readonly field: string
  /** The keyword at the end of the pointer. */
  readonly keyword: string | undefined
  readonly reader: Schema | undefined
  readonly writer: Schema | undefined
}

class Explanation {
  readonly #ages: ReturnType<typeof agesOf>
  private readonly schemas: Readonly<Record<'reader' | 'writer', Schema>>
  private readonly isReaderNew: boolean

  constructor(schemas: Readonly<Record<'reader' | 'writer', Schema>>, isReaderNew: boolean) {
    this.schemas = schemas
    this.isReaderNew = isReaderNew
    this.#ages = agesOf(isReaderNew)
  }

  of({ type, path }: Problem): Finding {
    const place = this.#placeOf(path, !type.startsWith('ADDITIONAL_'))
    const { reader, writer } = this.#ages
    const subject = subjectOf(place)
    if (isRequirement(type)) {
      const cause = `${subject} is required in the ${reader} schema, but ${writer} records can lack it.`
      return { fails: true, cause, remedy: this.#requirementRemedy }
    }
    if (UNDECLARED.test(type)) return this.#ofUndeclared(type, place)
    if (type.includes('_REMOVED_')) {
      const cause = `${subject} can be in ${writer} records, but the ${reader} schema does not declare it, and restricts additional ${type.startsWith('ITEM') ? 'items' : 'properties'}.`
      const remedy = this.isReaderNew
        ? 'Keep declaring it, without requiring it.'
        : 'Update all consumers before any producer writes it.'
      return { fails: true, cause, remedy }
    }
    const keyword = place.keyword ?? keywordOf(type, place)
    const [read, written] = [place.reader, place.writer].map((each) => ruleText(each, keyword))
    const [old, edited] = this.isReaderNew ? [written, read] : [read, written]
    const change =
      old === edited
        ? `has a change inside its "${keyword}"`
        : `has ${old} in the old schema, and ${edited} in the new one`
    const cause = `${subject} ${change}, so the ${reader} schema rejects some ${writer} records.`
    const undo = old === edited ? 'Undo that change' : `Keep ${old}`
    // The order of the updates helps only if the new schema accepts more than the old one.
    const isWider = !this.isReaderNew && !type.endsWith('_CHANGED')
    return {
      fails: true,
      cause,
      remedy: `${undo}${isWider ? ', or update all consumers first' : ''}.`,
    }
  }

  ofDefault({ path }: Problem): Finding {
    const { reader, writer } = this.#ages
    const cause = `${subjectOf(this.#placeOf(path))} is required in the ${reader} schema, but ${writer} records can lack it. Only a validator that applies its default accepts them.`
    return { fails: true, cause, remedy: this.#requirementRemedy }
  }

  get #requirementRemedy(): string {
    return this.isReaderNew
      ? 'Remove it from "required".'
      : 'Keep it in "required" until no running consumer needs it.'
  }

  #ofUndeclared(type: ProblemType, place: Place): Finding {
    const { reader, writer } = this.#ages
    const subject = subjectOf(place)
    if (type.startsWith('ADDITIONAL_')) {
      return {
        fails: false,
        cause: `${subject} fails if it has members that the ${writer} schema allows without declaring them, because the ${reader} schema allows fewer.`,
        remedy: `Leave "${place.keyword}" unchanged.`,
      }
    }
    return {
      fails: false,
      cause: `${subject} is not declared in the ${writer} schema, which allows additional members. A record fails if it has this member with another type.`,
      remedy: this.isReaderNew
        ? 'A registry accepts a new member only if the old schema has "additionalProperties": false. If no record has it yet, use the level FORWARD for this change.'
        : 'Keep declaring it, or set "additionalProperties": false.',
    }
  }

  /**
   * Follows a JSON Pointer through both schemas.
   *
   * @param isInside whether a pointer that ends at `additionalProperties` or the like means that schema
   */
  #placeOf(pointer: string, isInside = true): Place {
    const steps = pointer.split('/').slice(1).map(unescapeName)
    let schemas: (Schema | undefined)[] = [this.schemas.reader, this.schemas.writer].map(targetOf)
    let field = ''
    let keyword: string | undefined
    const enter = (child: (schema: Schema) => Schema | undefined): void => {
      schemas = schemas.map((each) => each && child(each)).map((each) => each && targetOf(each))
    }
    for (let step = steps.shift(); step !== undefined; step = steps.shift()) {
      const word = step
      keyword = undefined
      if (/^(properties|patternProperties|required)$/.test(word) && steps.length > 0) {
        const name = steps.shift()!
        field = field === '' ? name : `${field}.${name}`
        enter((each) => each.table(word === 'required' ? 'properties' : word).get(name))
      } else if (/^\d+$/.test(steps[0] ?? '')) {
        const index = Number(steps.shift())
        if (/items$/i.test(word)) field += `[${index}]`
        enter((each) => each.list(word)[index])
      } else if (steps.length > 0 || (isInside && /^(items|additional\w+)$/.test(word))) {
        if (word === 'items' || word === 'additionalProperties') field += '[]'
        enter((each) => each.part(word))
      } else {
        keyword = word
      }
    }
    return { field, keyword, reader: schemas[0], writer: schemas[1] }
  }
}

const unescapeName = (step: string): string => step.replaceAll('~1', '/').replaceAll('~0', '~')

const subjectOf = ({ field }: Place): string => (field === '' ? 'The value' : `The field ${field}`)

/** Finds the keyword of a problem whose pointer ends at a schema. */
function keywordOf(type: ProblemType, { reader }: Place): string {
  const candidates = type.startsWith('TYPE_')
    ? []
    : ['enum', 'const', 'oneOf', 'anyOf', 'allOf', 'not']
  return candidates.find((each) => reader?.get(each) !== undefined) ?? 'type'
}

function ruleText(schema: Schema | undefined, keyword: string): string {
  const value = schema?.get(keyword)
  if (value === undefined) return `no "${keyword}"`
  const text = printJson(value)
  return text.length > MAX_SHOWN ? `a long "${keyword}"` : `"${keyword}": ${text}`
}
