import { useEffect, useRef } from 'preact/hooks'
import type { Conversation } from '../../../protocol-reference/conversations.ts'
import { get, useQuery } from '../api.ts'
import { InlineMarkdown, Pending } from '../components/display.tsx'
import { GlossaryText } from '../components/glossary-text.tsx'
import { linkTo } from '../location.ts'

/** Lists the request sequences of common client operations. */
export function RequestFlows() {
  const { value, error } = useQuery(
    (signal) => get<readonly Conversation[]>('api/reference/conversations', { signal }),
    [],
  )
  if (value === undefined) return <Pending error={error} />
  return (
    <div class="entries">
      {value.map(({ title, about, steps }) => (
        <section key={title}>
          <h2>{title}</h2>
          <p>
            <GlossaryText text={about} />
          </p>
          <ol>
            {steps.map(([api, text], index) => (
              <li key={index}>
                <a href={linkTo(['reference', api])}>{api}</a> <InlineMarkdown text={text} />
              </li>
            ))}
          </ol>
        </section>
      ))}
    </div>
  )
}

export function Glossary({ selected }: { selected: string | undefined }) {
  const { value: terms, error } = useQuery(
    (signal) => get<Readonly<Record<string, string>>>('api/reference/terms', { signal }),
    [],
  )
  const entry = useRef<HTMLDivElement>(null)
  useEffect(() => {
    entry.current?.scrollIntoView({ block: 'center' })
  }, [selected, terms])
  if (terms === undefined) return <Pending error={error} />
  return (
    <dl class="terms">
      {Object.entries(terms).map(([term, meaning]) => (
        <div
          key={term}
          ref={term === selected ? entry : null}
          aria-current={term === selected || undefined}
        >
          <dt>{term}</dt>
          <dd>
            <GlossaryText text={meaning} except={term} />
          </dd>
        </div>
      ))}
    </dl>
  )
}
