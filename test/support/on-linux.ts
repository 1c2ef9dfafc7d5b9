/** Tests that need Linux. */
import test, { type Implementation } from 'ava';

type Declare<Work> = (title: string, work: Work) => void;

/** Declares a test with `declare` on Linux. Elsewhere it is skipped with that reason, since no package would help. */
export const onLinux = <Work>(declare: Declare<Work>): Declare<Work> => process.platform === 'linux' ? declare
  : (title) => test.skip(`${title} (not run: it needs Linux)`, () => undefined);

export const testOnLinux = onLinux<Implementation<[]>>(test);
