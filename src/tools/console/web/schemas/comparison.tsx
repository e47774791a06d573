import { useState } from 'preact/hooks'
import type { DiffChunk, SchemaComparison } from '../../schemas/comparison.ts'
import { formatCount } from '../components/format.ts'

/** Number of context lines around a change. */
const CONTEXT = 3
const SIGNS = { same: ' ', added: '+', removed: '−' } as const

interface VerdictProps {
  readonly of: SchemaComparison
  readonly older: number
  readonly newer: number
}

/** Shows backward and forward compatibility between two versions. */
export const CompatibilityResult = ({ of: { backward, forward }, older, newer }: VerdictProps) => (
  <ul class="findings" aria-label="Compatibility">
    <Direction reader={newer} writer={older} reading={backward} />
    <Direction reader={older} writer={newer} reading={forward} />
  </ul>
)

interface DirectionProps {
  readonly reader: number
  readonly writer: number
  readonly reading: SchemaComparison['backward']
}

const Direction = ({ reader, writer, reading: { canRead, findings } }: DirectionProps) => (
  <li class={canRead ? 'good' : 'bad'}>
    Consumers with version {reader} {canRead ? 'can' : 'cannot'} read data written with version{' '}
    {writer}
    {findings.length > 0 && (canRead ? ', but:' : ':')}
    {findings.map(({ cause, remedy }) => (
      <p key={cause}>
        {cause} {remedy}
      </p>
    ))}
  </li>
)

/** Renders a unified diff. */
export const Changes = ({ of }: { of: readonly DiffChunk[] }) => (
  <div class="changes">
    {of.every(({ kind }) => kind === 'same') && <p>The schemas are identical.</p>}
    <pre>
      {of.map((each, i) => (
        <Part key={i} of={each} isFirst={i === 0} isLast={i === of.length - 1} />
      ))}
    </pre>
  </div>
)

function Part({ of, isFirst, isLast }: { of: DiffChunk; isFirst: boolean; isLast: boolean }) {
  const [isWhole, setWhole] = useState(false)
  const { kind, lines } = of
  const [before, after] = [isFirst ? 0 : CONTEXT, isLast ? 0 : CONTEXT]
  const hidden = kind === 'same' && !isWhole ? lines.length - before - after : 0
  // Collapsing one line saves nothing, because the button takes a line too.
  if (hidden <= 1) return <>{lines.map((text, i) => line(kind, text, i))}</>
  return (
    <>
      {lines.slice(0, before).map((text, i) => line(kind, text, i))}
      <button type="button" onClick={() => setWhole(true)}>
        Show {formatCount(hidden, 'unchanged line')}
      </button>
      {lines.slice(lines.length - after).map((text, i) => line(kind, text, i))}
    </>
  )
}

function line(kind: DiffChunk['kind'], text: string, key: number) {
  const Element = kind === 'same' ? 'span' : kind === 'added' ? 'ins' : 'del'
  return (
    <Element key={key}>
      {SIGNS[kind]} {text}
      {'\n'}
    </Element>
  )
}
