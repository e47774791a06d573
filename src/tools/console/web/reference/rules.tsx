import type { Rule, RuleChapter } from '../../../protocol-reference/types.ts'
import { get, useQuery } from '../api.ts'
import { InlineMarkdown, Pending, Tag } from '../components/display.tsx'
import { linkTo } from '../location.ts'

/** Lists the rules that contain every search word. A complete title selects only that rule. */
export function Rules({ search }: { search: string }) {
  const { value: chapters, error } = useQuery(
    (signal) => get<readonly RuleChapter[]>('api/reference/rules', { signal }),
    [],
  )
  if (chapters === undefined) return <Pending error={error} />
  const all = chapters.flatMap(({ title, rules }) =>
    rules.map((rule) => ({ ...rule, chapter: title })),
  )
  const named = all.filter(({ title }) => title === search)
  const found = named.length > 0 ? named : all.filter((rule) => containsWords(rule, search))
  return (
    <>
      <p class="hint">
        The behavior of Apache Kafka beyond the fields. Showing {found.length} of {all.length}{' '}
        rules.
      </p>
      {found.map(({ title, chapter, text, apis }) => (
        <section key={title} class="rule">
          <h2>
            {title} <Tag>{chapter}</Tag>
          </h2>
          {text.map((block, index) => (
            <Block key={index} block={block} />
          ))}
          <p class="tools">
            {apis.map((name) => (
              <a key={name} href={linkTo(['reference', name])}>
                {name}
              </a>
            ))}
          </p>
        </section>
      ))}
    </>
  )
}

function containsWords({ title, apis, text }: Rule, search: string): boolean {
  const content = [title, ...apis, ...text.flat()].join(' ').toLowerCase()
  return search
    .toLowerCase()
    .split(/\s+/)
    .every((word) => content.includes(word))
}

function Block({ block }: { block: Rule['text'][number] }) {
  if (typeof block === 'string')
    return (
      <p>
        <InlineMarkdown text={block} />
      </p>
    )
  return (
    <ul>
      {block.map((item) => (
        <li key={item}>
          <InlineMarkdown text={item} />
        </li>
      ))}
    </ul>
  )
}
