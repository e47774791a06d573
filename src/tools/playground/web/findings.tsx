import type { Bar, Dump, Finding } from '../../labs/finding.ts'
import { SentView } from './frame-editor.tsx'

/** Renders one result of a lab step. The prediction displays an `answer`. */
export function FindingView({ finding }: { finding: Finding }) {
  if ('answer' in finding) return null
  if ('text' in finding) return <p>{finding.text}</p>
  if ('bars' in finding) return <Bars bars={finding.bars} />
  if ('dump' in finding) return <DumpView {...finding.dump} />
  if ('sent' in finding) return <SentView {...finding} />
  if ('claim' in finding) {
    const { claim, holds } = finding
    return (
      <p class={holds ? 'claim' : 'claim refuted'}>
        <b>{holds ? '✓ Observed' : '✗ Not observed'}</b> {claim}
      </p>
    )
  }
  if ('rows' in finding) {
    return (
      <dl class="result-rows">
        {finding.rows.map(({ label, cells }, row) => (
          <div key={row}>
            <dt>{label}</dt>
            <dd>
              {cells.map((cell, at) => (
                <code key={at}>{cell}</code>
              ))}
              {cells.length === 0 && <small>none</small>}
            </dd>
          </div>
        ))}
      </dl>
    )
  }
  const { names, rows } = finding.table
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: a wide table scrolls with the arrow keys
    <div class="result-table" tabIndex={0}>
      <table>
        <thead>
          <tr>{names.map((name, at) => (name ? <th key={at}>{name}</th> : <td key={at} />))}</tr>
        </thead>
        <tbody>
          {rows.map((cells, row) => (
            <tr key={row}>
              {cells.map((cell, at) => (
                <td key={at}>{cell ?? '–'}</td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  )
}

function Bars({ bars }: { bars: readonly Bar[] }) {
  const max = Math.max(...bars.map(({ value }) => value)) || 1
  return (
    <dl class="result-rows">
      {bars.map(({ label, value }, row) => (
        <div key={row}>
          <dt>{label}</dt>
          <dd>
            <i style={{ width: `calc((100% - 9ch) * ${value / max})` }} />
            {value.toLocaleString('en-US')}
          </dd>
        </div>
      ))}
    </dl>
  )
}

const DumpView = ({ title, fields }: Dump) => (
  <div class="result-table dump">
    <table>
      <caption>{title}</caption>
      <thead>
        <tr>
          <th>AT</th>
          <th>BYTES</th>
          <th>FIELD</th>
        </tr>
      </thead>
      <tbody>
        {fields.map(({ offset, hex, name, value }) => (
          <tr key={offset}>
            <td>{offset}</td>
            <td>{hex}</td>
            <td>
              {name} = <b>{String(value)}</b>
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  </div>
)
