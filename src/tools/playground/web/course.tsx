import { linkTo } from '../../console/web/location.ts'
import type { Activity, EngineState } from '../messages.ts'

export const linkOf = ({ lab, settings }: Activity): string =>
  lab === undefined ? '#/sandbox' : linkTo(['lab', lab], { ...settings, lab: undefined })

interface CourseProps {
  readonly course: EngineState['course']
  /** The name of a requested lab that the page cannot run. */
  readonly missing: string | undefined
}

export function CoursePage({ course = [], missing }: CourseProps) {
  const all = course.flatMap(({ labs }) => labs)
  return (
    <main class="course">
      {missing !== undefined && (
        <p class="problem" role="alert">
          {all.some(({ name }) => name === missing)
            ? `This lab is not available in the browser. Run samsa lab ${missing} in a terminal.`
            : `There is no lab named "${missing}". Choose one below.`}
        </p>
      )}
      <h1>Learn Kafka by experiment</h1>
      <p class="lead">
        Each lab takes a few minutes on its own cluster. Read a step, predict the result, and watch
        it happen. Then change a setting and run it again.
      </p>
      <div class="chapters">
        {course.map(({ title, labs }) => (
          <section key={title}>
            <h2>{title}</h2>
            <ol start={all.indexOf(labs[0]!) + 1}>
              {labs.map(({ name, title, terminalOnly }) => (
                <li key={name}>
                  {terminalOnly ? title : <a href={linkOf({ lab: name })}>{title}</a>}
                  {terminalOnly && (
                    <small>
                      {terminalOnly} Run <code>samsa lab {name}</code>.
                    </small>
                  )}
                </li>
              ))}
            </ol>
          </section>
        ))}
      </div>
    </main>
  )
}
