import { labLink } from '../api.ts'
import { CopyButton } from '../components/copy.tsx'

/** The labs in reading order. The build derives them from the course, whose steps the page does not bundle. */
declare const SAMSA_LABS: readonly { name: string; title: string; runsInBrowser: boolean }[]

export const Labs = () => (
  <>
    <p>
      A lab is a short experiment that demonstrates one Kafka concept step by step. Open it in the
      playground, or run it in a terminal. It starts its own cluster, and never changes this one's
      data.
    </p>
    <ul class="entries">
      {SAMSA_LABS.map(({ name, title, runsInBrowser }) => (
        <li key={name}>
          <h2>{title}</h2>
          <p class="tools">
            {runsInBrowser && (
              <a class="button" href={labLink(name)}>
                Open in the playground
              </a>
            )}
            <code>samsa lab {name}</code>
            <CopyButton text={() => `samsa lab ${name}`} />
          </p>
        </li>
      ))}
    </ul>
  </>
)
