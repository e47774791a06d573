import type { Finding } from '../../../diagnostics/diagnosis/rules/finding.ts'
import { linkTo } from '../location.ts'
import { InlineMarkdown } from './display.tsx'

const PLACES: Readonly<Record<string, (name?: string, part?: string) => string>> = {
  cluster: () => 'Partitions',
  faults: () => 'Faults and time',
  groups: (name, part) => (part === 'rebalances' ? `Rebalances of ${name}` : `Group ${name}`),
  topics: (name) => `Topic ${name}`,
  transactions: () => 'Transactions',
}

/** Lists diagnostic findings with links to the related pages. */
export const Findings = ({ findings }: { findings: readonly Finding[] }) =>
  findings.length === 0 ? null : (
    <ul class="findings" aria-label="Diagnostics">
      {findings.map(({ tone, text, exchange, see, record }) => (
        <li key={text} class={tone}>
          <InlineMarkdown text={text} /> {record && <RecordLink {...record} />}{' '}
          {exchange !== undefined && <a href={linkTo(['inspector', exchange])}>View request</a>}{' '}
          {see && <a href={linkTo(see)}>{PLACES[see[0]!]?.(see[1], see[2]) ?? see[0]}</a>}
        </li>
      ))}
    </ul>
  )

const RecordLink = ({ topic, partition, offset }: NonNullable<Finding['record']>) => (
  <a href={linkTo(['topics', topic], { partition, offset, record: `${partition}-${offset}` })}>
    View record
  </a>
)
