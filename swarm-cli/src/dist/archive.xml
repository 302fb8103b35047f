<?xml version="1.0" encoding="UTF-8"?>
<!-- The distribution as one file, for systems without Debian's packages. -->
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0"
          xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 http://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>archive</id>
  <formats>
    <format>tar.gz</format>
  </formats>
  <baseDirectory>swarm-${project.version}</baseDirectory>
  <fileSets>
    <fileSet>
      <!-- With the files' own modes. -->
      <directory>${distribution.output}/swarm</directory>
      <outputDirectory>.</outputDirectory>
      <excludes>
        <exclude>runtime/made-by</exclude>
      </excludes>
    </fileSet>
  </fileSets>
  <files>
    <file>
      <source>${project.basedir}/src/dist/daemon.yaml</source>
      <fileMode>0644</fileMode>
    </file>
    <file>
      <source>${project.basedir}/../LICENSE</source>
      <fileMode>0644</fileMode>
    </file>
  </files>
</assembly>
