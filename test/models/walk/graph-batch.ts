/**
 * Fills the cache of state graphs in one run of Java. Starting Java is about half the cost of a small graph.
 *
 * This only saves time: `stateGraph` runs TLC for any graph that is still missing, and reports its errors.
 */
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { configurationText, moduleOf } from '../../../conformance/models/configuration.js';
import { graphQuestion, type Graphed } from '../../../conformance/models/graph.js';
import { findJar } from '../../../conformance/models/tlc/jar.js';
import { findJava, quickStart } from '../../../conformance/models/tlc/java.js';
import { runLines } from '../../../conformance/models/tlc/process.js';

/** Its arguments are the jar, then module, configuration and target of each graph. */
const BATCH = `
import java.net.*;
import java.nio.file.*;

public class Batch {
  public static void main(String[] args) throws Exception {
    try {
      for (int at = 1; at < args.length; at += 3) dump(args[0], args[at], args[at + 1], args[at + 2]);
    } finally {
      System.exit(0);
    }
  }

  // TLC keeps its state in static fields, so each run loads its classes anew.
  static void dump(String jar, String module, String config, String target) throws Exception {
    String partial = target + "." + ProcessHandle.current().pid() + ".dot";
    String states = Files.createTempDirectory("states").toString();
    String[] flags = {
      "-checkpoint", "0", "-metadir", states, "-dump", "dot,actionlabels", partial, "-config", config, module,
    };
    URL[] path = {Path.of(jar).toUri().toURL()};
    try (var loader = new URLClassLoader(path, ClassLoader.getPlatformClassLoader())) {
      Thread.currentThread().setContextClassLoader(loader);
      Class<?> type = loader.loadClass("tlc2.TLC");
      Object tlc = type.getConstructor().newInstance();
      type.getMethod("handleParameters", String[].class).invoke(tlc, (Object) flags);
      if (type.getMethod("process").invoke(tlc).equals(0)) {
        Files.move(Path.of(partial), Path.of(target), StandardCopyOption.ATOMIC_MOVE);
      }
    } finally {
      Files.deleteIfExists(Path.of(partial));
    }
  }
}
`;

export async function cacheGraphs(configurations: readonly Graphed[]): Promise<void> {
  const questions = await Promise.all(configurations.map(graphQuestion));
  const missing = new Map(questions.filter(({ kept }) => !existsSync(kept)).map(({ kept, asked }) => [kept, asked]));
  if (missing.size < 2) return;
  const [java, jar] = await Promise.all([findJava(), findJar()]);
  const own = mkdtempSync(join(tmpdir(), 'cutcheck-graphs-'));
  try {
    const graphs = [...missing].flatMap(([kept, asked], at) => {
      const config = join(own, `${at}.cfg`);
      writeFileSync(config, configurationText(asked));
      mkdirSync(dirname(kept), { recursive: true });
      return [moduleOf(asked), relative(dirname(moduleOf(asked)), config), kept];
    });
    writeFileSync(join(own, 'Batch.java'), BATCH);
    const unverified = ['-XX:+UnlockDiagnosticVMOptions', '-XX:-BytecodeVerificationRemote'];
    const options = [...quickStart(), ...unverified, '-Xmx1g', `-Djava.io.tmpdir=${own}`];
    const args = [...options, join(own, 'Batch.java'), jar.path, ...graphs];
    await runLines(java.command, { args, onLine: () => undefined });
  } finally {
    rmSync(own, { recursive: true, force: true });
  }
}
