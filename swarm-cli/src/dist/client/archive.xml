<?xml version="1.0" encoding="UTF-8"?>
<!-- The client alone, for any system that has Java. -->
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0"
          xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 http://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>client-archive</id>
  <formats>
    <format>zip</format>
  </formats>
  <baseDirectory>swarm-client-${project.version}</baseDirectory>
  <fileSets>
    <fileSet>
      <directory>${distribution.output}/swarm/lib/client</directory>
      <outputDirectory>lib</outputDirectory>
      <fileMode>0644</fileMode>
    </fileSet>
  </fileSets>
  <files>
    <file>
      <source>${project.basedir}/src/dist/client/swarm</source>
      <outputDirectory>bin</outputDirectory>
      <fileMode>0755</fileMode>
    </file>
    <file>
      <source>${project.basedir}/src/dist/client/swarm.cmd</source>
      <outputDirectory>bin</outputDirectory>
      <fileMode>0644</fileMode>
      <lineEnding>dos</lineEnding>
    </file>
    <file>
      <source>${distribution.output}/swarm/share/doc/swarm/THIRD-PARTY-NOTICES</source>
      <fileMode>0644</fileMode>
    </file>
    <file>
      <source>${project.basedir}/../LICENSE</source>
      <fileMode>0644</fileMode>
    </file>
  </files>
</assembly>
